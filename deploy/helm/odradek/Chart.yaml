apiVersion: v2
name: odradek
description: An event streaming platform for Apache Kafka clients, without an operator
type: application
version: 0.5.0
appVersion: 0.5.0
kubeVersion: ">=1.28.0-0"
