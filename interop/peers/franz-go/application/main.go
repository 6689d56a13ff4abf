// A producer and a member of a group with franz-go's defaults. interop/faults/sick-brokers/applications.ts
// describes arguments and output.
package main

import (
	"context"
	"fmt"
	"io"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

func say(event, text string) {
	fmt.Printf("%d %s %s\n", time.Now().UnixMilli(), event, text)
}

func connect(options ...kgo.Opt) *kgo.Client {
	seeds := kgo.SeedBrokers(strings.Split(os.Args[1], ",")...)
	logger := kgo.WithLogger(kgo.BasicLogger(os.Stderr, kgo.LogLevelInfo, nil))
	client, err := kgo.NewClient(append(options, seeds, logger)...)
	if err != nil {
		panic(err)
	}
	return client
}

func write(topic string, partitions, everyMs int) {
	client := connect(kgo.RecordPartitioner(kgo.ManualPartitioner()))
	for due := time.Now(); ; due = due.Add(time.Duration(everyMs) * time.Millisecond) {
		time.Sleep(time.Until(due))
		for partition := 0; partition < partitions; partition++ {
			value := fmt.Sprintf("%d/%d", partition, due.UnixMilli())
			say("sent", value)
			record := &kgo.Record{Topic: topic, Partition: int32(partition), Value: []byte(value)}
			client.Produce(context.Background(), record, func(_ *kgo.Record, err error) {
				if err == nil {
					say("acknowledged", value)
				} else {
					say("failed", value+" "+err.Error())
				}
			})
		}
	}
}

func read(topic, group string) {
	client := connect(kgo.ConsumeTopics(topic), kgo.ConsumerGroup(group))
	for {
		fetches := client.PollFetches(context.Background())
		fetches.EachError(func(_ string, _ int32, err error) { fmt.Fprintln(os.Stderr, err) })
		fetches.EachRecord(func(record *kgo.Record) { say("read", string(record.Value)) })
	}
}

func main() {
	partitions, _ := strconv.Atoi(os.Args[4])
	everyMs, _ := strconv.Atoi(os.Args[5])
	go write(os.Args[2], partitions, everyMs)
	go read(os.Args[2], os.Args[3])
	io.Copy(io.Discard, os.Stdin)
}
