// The replicated floor: the least that a node must do for real clients, alone or with replicas.
//
// It checks the CRC of each batch, appends it to the partition's file on every node, and only then
// acknowledges it and shows it to consumers. It has one topic and one thread, never waits to gather
// work, and has no segments, checks of records or producers, or failover. It needs Linux.
//
// Arguments: FOLDER TOPIC PARTITIONS NODE_ID PORT…, with the ports of all nodes by id, from 0.
// It prints "ready". For each line of input, it prints its counts: PRODUCES FETCHES WRITES_TO_PEERS.
package main

import (
	"fmt"
	"log"
	"os"
	"runtime"
	"strconv"
)

var (
	topic  string
	nodeID int
	ports  []int
	counts struct{ produces, fetches, writesToPeers int }
)

func main() {
	runtime.GOMAXPROCS(1)
	topic, nodeID = os.Args[2], must(strconv.Atoi(os.Args[4]))
	for _, port := range os.Args[5:] {
		ports = append(ports, must(strconv.Atoi(port)))
	}
	openPartitions(os.Args[1], must(strconv.Atoi(os.Args[3])))
	listener := listen(ports[nodeID])
	connectPeers(listener)
	fmt.Println("ready")
	serve(listener)
}

func printCounts() {
	if size, _ := os.Stdin.Read(make([]byte, 64)); size == 0 {
		os.Exit(0)
	}
	fmt.Println(counts.produces, counts.fetches, counts.writesToPeers)
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
