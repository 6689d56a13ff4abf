// Package load has what the load programs in Go share: their settings, the pace of records, and latencies.
// bench/src/applications/load-program.ts describes the arguments, and the lines of input and output.
package load

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"fmt"
	"log"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"
)

// Send sends the record with this number in its step.
type Send func(n int, key, value []byte)

var (
	origin = time.Now()
	// The latencies of the current step, from all groups.
	latencies []time.Duration
	lock      sync.Mutex
)

func Must[T any](value T, err error) T {
	Check(err)
	return value
}

func Check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func Setting(name string) string {
	for _, argument := range os.Args[1:] {
		if value, ok := strings.CutPrefix(argument, name+"="); ok {
			return value
		}
	}
	return ""
}

func Number(name string) int { return Must(strconv.Atoi(Setting(name))) }

// StartGroups runs consume for the name of each group.
func StartGroups(consume func(group string)) {
	for group := range Number("groups") {
		go consume(fmt.Sprintf("%s-%d", Setting("topic"), group))
	}
}

// Age is how long before now the record with this key was due.
func Age(key []byte, now time.Time) time.Duration {
	return now.Sub(origin) - time.Duration(binary.BigEndian.Uint64(key))
}

func Note(more ...time.Duration) {
	lock.Lock()
	latencies = append(latencies, more...)
	lock.Unlock()
}

// RunSteps runs a step for each line of input. It ends when there are so many latencies for each record.
func RunSteps(send Send, latenciesPerRecord int) {
	events := bytes.Split(Must(os.ReadFile(Setting("events"))), []byte("\n"))
	for input := bufio.NewScanner(os.Stdin); input.Scan(); {
		var rate, count, timeoutMs int
		Must(fmt.Sscan(input.Text(), &rate, &count, &timeoutMs))
		deadline := time.Now().Add(time.Duration(timeoutMs) * time.Millisecond)
		var all []time.Duration
		if produce(send, events, rate, count, deadline) {
			all = takeLatencies(count*latenciesPerRecord, deadline)
		}
		if all == nil {
			fmt.Println("late")
			return
		}
		slices.Sort(all)
		fmt.Println(all[len(all)/2].Microseconds(), all[len(all)*99/100].Microseconds())
	}
}

// The key is the time at which the record was due. Returns false if the deadline came first.
func produce(send Send, events [][]byte, rate, count int, deadline time.Time) bool {
	start := time.Since(origin)
	for n := range count {
		due := start + time.Duration(n)*time.Second/time.Duration(rate)
		if early := due - time.Since(origin); early > 0 {
			time.Sleep(max(early, 500*time.Microsecond))
		} else if n%1000 == 0 && time.Now().After(deadline) {
			return false
		}
		send(n, binary.BigEndian.AppendUint64(nil, uint64(due)), events[n%len(events)])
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
