// A day of an application with franz-go: see interop/faults/daily/daily.ts, whose arguments and lines are the
// same.
package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
)

var saying sync.Mutex

func say(format string, args ...any) {
	saying.Lock()
	defer saying.Unlock()
	fmt.Printf(format+"\n", args...)
}

func read(ctx context.Context, common []kgo.Opt, name string, topics []string) {
	client, err := kgo.NewClient(append(common,
		kgo.ConsumerGroup(name),
		kgo.ConsumeTopics(topics...),
		kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()),
		kgo.FetchIsolationLevel(kgo.ReadCommitted()),
		kgo.AutoCommitInterval(500*time.Millisecond),
	)...)
	if err != nil {
		panic(err)
	}
	defer client.Close()
	for ctx.Err() == nil {
		fetches := client.PollFetches(ctx)
		fetches.EachRecord(func(record *kgo.Record) {
			say("r %s %s", record.Topic, record.Value)
		})
		// franz-go stays with the topic that it knows until it is told to look for the new one.
		gone := map[string]bool{}
		fetches.EachError(func(topic string, _ int32, err error) {
			gone[topic] = errors.Is(err, kerr.UnknownTopicID) || errors.Is(err, kerr.UnknownTopicOrPartition)
		})
		for topic, isGone := range gone {
			if isGone {
				client.PurgeTopicsFromConsuming(topic)
				client.AddConsumeTopics(topic)
			}
		}
	}
}

func write(ctx context.Context, common []kgo.Opt, name string, topics []string) {
	number := 0
	for ctx.Err() == nil {
		client, err := kgo.NewClient(append(common,
			kgo.TransactionalID(name),
			kgo.RecordDeliveryTimeout(10*time.Second),
		)...)
		if err != nil {
			panic(err)
		}
		for ctx.Err() == nil {
			number++
			if err := transaction(client, name, number, topics); err != nil {
				say("again %s", strings.ReplaceAll(err.Error(), "\n", " "))
				break
			}
			time.Sleep(20 * time.Millisecond)
		}
		client.Close()
	}
}

func transaction(client *kgo.Client, name string, number int, topics []string) error {
	ctx, cancel := context.WithTimeout(context.Background(), 30*time.Second)
	defer cancel()
	if err := client.BeginTransaction(); err != nil {
		return err
	}
	var records []*kgo.Record
	for _, topic := range topics {
		records = append(records, &kgo.Record{Topic: topic, Value: fmt.Appendf(nil, "%s %d", name, number)})
	}
	end := kgo.TryCommit
	if client.ProduceSync(ctx, records...).FirstErr() != nil {
		end = kgo.TryAbort
		// It writes to a topic that was made anew only when it has forgotten the one before.
		defer client.PurgeTopicsFromProducing(topics...)
	}
	if err := client.EndTransaction(ctx, end); err != nil {
		return err
	}
	if end == kgo.TryCommit {
		for _, topic := range topics {
			say("w %s %d", topic, number)
		}
	}
	return nil
}

func main() {
	bootstrap, name, topics := os.Args[1], os.Args[2], strings.Split(os.Args[3], ",")
	ctx, cancel := context.WithCancel(context.Background())
	go func() {
		_, _ = io.Copy(io.Discard, os.Stdin)
		cancel()
	}()
	common := []kgo.Opt{
		kgo.SeedBrokers(strings.Split(bootstrap, ",")...),
		kgo.AllowAutoTopicCreation(),
		kgo.MetadataMaxAge(5 * time.Second),
	}
	var reading sync.WaitGroup
	reading.Go(func() { read(ctx, common, name, topics) })
	write(ctx, common, name, topics)
	reading.Wait()
}
