// An application's load with franz-go: producers send keyed events at a fixed rate, and groups read them.
package main

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"os"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	load "odradek/bench/application-load"
)

var codecs = map[string]kgo.CompressionCodec{
	"none":   kgo.NoCompression(),
	"gzip":   kgo.GzipCompression(),
	"snappy": kgo.SnappyCompression(),
	"lz4":    kgo.Lz4Compression(),
	"zstd":   kgo.ZstdCompression(),
}

func main() {
	load.StartGroups(consume)
	producers := make([]*kgo.Client, load.Number("producers"))
	for index := range producers {
		producers[index] = connect(
			kgo.DefaultProduceTopic(load.Setting("topic")),
			kgo.ProducerLinger(time.Duration(load.Number("lingerMs"))*time.Millisecond),
			kgo.ProducerBatchCompression(codecs[load.Setting("codec")]),
		)
	}
	load.RunSteps(func(n int, key, value []byte) {
		producers[n%len(producers)].Produce(context.Background(), &kgo.Record{Key: key, Value: value}, failOnError)
	}, load.Number("groups"))
}

func connect(options ...kgo.Opt) *kgo.Client {
	if authority := load.Setting("authority"); authority != "" {
		pool := x509.NewCertPool()
		pool.AppendCertsFromPEM(load.Must(os.ReadFile(authority)))
		options = append(options, kgo.DialTLSConfig(&tls.Config{RootCAs: pool}))
	}
	brokers := kgo.SeedBrokers(strings.Split(load.Setting("bootstrap"), ",")...)
	return load.Must(kgo.NewClient(append(options, brokers)...))
}

func consume(group string) {
	client := connect(kgo.ConsumerGroup(group), kgo.ConsumeTopics(load.Setting("topic")))
	var ages []time.Duration
	for {
		fetches := client.PollFetches(context.Background())
		now := time.Now()
		ages = ages[:0]
		fetches.EachRecord(func(record *kgo.Record) { ages = append(ages, load.Age(record.Key, now)) })
		load.Note(ages...)
	}
}

func failOnError(_ *kgo.Record, err error) { load.Check(err) }
