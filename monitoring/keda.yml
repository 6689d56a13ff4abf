# Runs one consumer for each 1,000 records of lag. KEDA makes a HorizontalPodAutoscaler of it.
apiVersion: keda.sh/v1alpha1
kind: ScaledObject
metadata:
  name: billing
spec:
  scaleTargetRef:
    name: billing
  minReplicaCount: 1
  # More consumers than partitions would be idle.
  maxReplicaCount: 12
  triggers:
    - type: prometheus
      metadata:
        serverAddress: http://prometheus:9090
        query: sum(kafka_consumergroup_lag_sum{consumergroup="billing"})
        threshold: "1000"
