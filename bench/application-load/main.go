// An application's load with franz-go: producers send keyed events at a fixed rate, and groups read them.
// bench/src/applications/load-program.ts describes the arguments, and the lines of input and output.
package main

import (
	"bufio"
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/binary"
	"fmt"
	"log"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

var codecs = map[string]kgo.CompressionCodec{
	"none":   kgo.NoCompression(),
	"gzip":   kgo.GzipCompression(),
	"snappy": kgo.SnappyCompression(),
	"lz4":    kgo.Lz4Compression(),
	"zstd":   kgo.ZstdCompression(),
}

var (
	settings = map[string]string{}
	origin   = time.Now()
	// The latencies of the current step, from all groups.
	latencies []time.Duration
	lock      sync.Mutex
)

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func number(name string) int { return must(strconv.Atoi(settings[name])) }

func connect(options ...kgo.Opt) *kgo.Client {
	if settings["authority"] != "" {
		options = append(options, kgo.DialTLSConfig(&tls.Config{RootCAs: authorities()}))
	}
	brokers := kgo.SeedBrokers(strings.Split(settings["bootstrap"], ",")...)
	return must(kgo.NewClient(append(options, brokers)...))
}

func authorities() *x509.CertPool {
	pool := x509.NewCertPool()
	pool.AppendCertsFromPEM(must(os.ReadFile(settings["authority"])))
	return pool
}

func consume(group string) {
	client := connect(kgo.ConsumerGroup(group), kgo.ConsumeTopics(settings["topic"]))
	for {
		fetches := client.PollFetches(context.Background())
		now := time.Since(origin)
		lock.Lock()
		fetches.EachRecord(func(record *kgo.Record) {
			latencies = append(latencies, now-time.Duration(binary.BigEndian.Uint64(record.Key)))
		})
		lock.Unlock()
	}
}

func failOnError(_ *kgo.Record, err error) {
	if err != nil {
		log.Fatal(err)
	}
}

// The key is the time at which the record was due. Returns false if the deadline came first.
func produce(producers []*kgo.Client, events [][]byte, rate, count int, deadline time.Time) bool {
	start := time.Since(origin)
	for n := range count {
		due := start + time.Duration(n)*time.Second/time.Duration(rate)
		if early := due - time.Since(origin); early > 0 {
			time.Sleep(max(early, 500*time.Microsecond))
		} else if n%1000 == 0 && time.Now().After(deadline) {
			return false
		}
		record := &kgo.Record{Key: binary.BigEndian.AppendUint64(nil, uint64(due)), Value: events[n%len(events)]}
		producers[n%len(producers)].Produce(context.Background(), record, failOnError)
	}
	return true
}

// Returns nil if the deadline came first.
func takeLatencies(count int, deadline time.Time) []time.Duration {
	for ; time.Now().Before(deadline); time.Sleep(5 * time.Millisecond) {
		lock.Lock()
		all := latencies
		if len(all) >= count {
			latencies = make([]time.Duration, 0, cap(all))
		}
		lock.Unlock()
		if len(all) >= count {
			return all
		}
	}
	return nil
}

func main() {
	for _, argument := range os.Args[1:] {
		name, value, _ := strings.Cut(argument, "=")
		settings[name] = value
	}
	events := bytes.Split(must(os.ReadFile(settings["events"])), []byte("\n"))
	for group := range number("groups") {
		go consume(fmt.Sprintf("%s-%d", settings["topic"], group))
	}
	producers := make([]*kgo.Client, number("producers"))
	for index := range producers {
		producers[index] = connect(
			kgo.DefaultProduceTopic(settings["topic"]),
			kgo.ProducerLinger(time.Duration(number("lingerMs"))*time.Millisecond),
			kgo.ProducerBatchCompression(codecs[settings["codec"]]),
		)
	}
	for input := bufio.NewScanner(os.Stdin); input.Scan(); {
		var rate, count, timeoutMs int
		must(fmt.Sscan(input.Text(), &rate, &count, &timeoutMs))
		deadline := time.Now().Add(time.Duration(timeoutMs) * time.Millisecond)
		var all []time.Duration
		if produce(producers, events, rate, count, deadline) {
			all = takeLatencies(count*number("groups"), deadline)
		}
		if all == nil {
			fmt.Println("late")
			return
		}
		slices.Sort(all)
		fmt.Println(all[len(all)/2].Microseconds(), all[len(all)*99/100].Microseconds())
	}
}
