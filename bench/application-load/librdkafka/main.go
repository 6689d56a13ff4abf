// An application's load with librdkafka, which confluent-kafka-go brings along. It does not use TLS.
package main

import (
	"log"
	"time"

	"github.com/confluentinc/confluent-kafka-go/v2/kafka"
	load "odradek/bench/application-load"
)

var topic = load.Setting("topic")

func main() {
	if load.Setting("connections") == "per-record" {
		load.RunSteps(func(_ int, key, value []byte) { go sendWithNewProducer(key, value) }, 1)
		return
	}
	load.StartGroups(consume)
	producers := make([]*kafka.Producer, load.Number("producers"))
	for index := range producers {
		producers[index] = newProducer()
		go func() {
			for event := range producers[index].Events() {
				failOnError(event)
			}
		}()
	}
	load.RunSteps(func(n int, key, value []byte) { send(producers[n%len(producers)], key, value) }, load.Number("groups"))
}

// As a PHP script or a serverless function does. The latency ends with the acknowledgement.
func sendWithNewProducer(key, value []byte) {
	start := time.Now()
	producer := newProducer()
	defer producer.Close()
	send(producer, key, value)
	for event := range producer.Events() {
		failOnError(event)
		if _, isReport := event.(*kafka.Message); isReport {
			load.Note(time.Since(start))
			return
		}
	}
}

func newProducer() *kafka.Producer {
	return load.Must(kafka.NewProducer(&kafka.ConfigMap{
		"bootstrap.servers": load.Setting("bootstrap"),
		"linger.ms":         load.Number("lingerMs"),
		"compression.type":  load.Setting("codec"),
		"log_level":         4,
		// By default, the binding allocates two channels with a million places, and copies each record into its report.
		"go.events.channel.size":    1000,
		"go.produce.channel.size":   1,
		"go.delivery.report.fields": "none",
	}))
}

// Waits while the queue is full, as the other clients do.
func send(producer *kafka.Producer, key, value []byte) {
	where := kafka.TopicPartition{Topic: &topic, Partition: kafka.PartitionAny}
	for {
		err := producer.Produce(&kafka.Message{TopicPartition: where, Key: key, Value: value}, nil)
		if failure, ok := err.(kafka.Error); !ok || failure.Code() != kafka.ErrQueueFull {
			load.Check(err)
			return
		}
		time.Sleep(time.Millisecond)
	}
}

func consume(group string) {
	consumer := load.Must(kafka.NewConsumer(&kafka.ConfigMap{
		"bootstrap.servers": load.Setting("bootstrap"),
		"group.id":          group,
		"auto.offset.reset": "earliest",
		"log_level":         4,
	}))
	load.Check(consumer.Subscribe(topic, nil))
	for {
		event := consumer.Poll(1000)
		failOnError(event)
		if record, ok := event.(*kafka.Message); ok {
			load.Note(load.Age(record.Key, time.Now()))
		}
	}
}

func failOnError(event kafka.Event) {
	switch event := event.(type) {
	case *kafka.Message:
		load.Check(event.TopicPartition.Error)
	case kafka.Error:
		// librdkafka recovers from these by itself. If it does not, the records are late.
		log.Print(event)
	}
}
