// The requests of clients. Each API has one version.
package main

import "log"

const (
	produceKey, fetchKey, listOffsetsKey, metadataKey       = 0, 1, 2, 3
	offsetCommitKey, offsetFetchKey, findCoordinatorKey     = 8, 9, 10
	joinGroupKey, heartbeatKey, leaveGroupKey, syncGroupKey = 11, 12, 13, 14
	apiVersionsKey, initProducerIDKey                       = 18, 22
	host                                                    = "127.0.0.1"
	earliest                                                = -2
)

// Lower versions are announced too, because librdkafka infers features from them. Clients use the highest.
var versions = map[int]int{
	produceKey: 7, fetchKey: 10, listOffsetsKey: 1, metadataKey: 4, offsetCommitKey: 2, offsetFetchKey: 1,
	findCoordinatorKey: 0, joinGroupKey: 2, heartbeatKey: 0, leaveGroupKey: 0, syncGroupKey: 0,
	apiVersionsKey: 3, initProducerIDKey: 0,
}

func (c *connection) handleRequest(frame reader) {
	in, out := &frame, &c.out
	key, version, correlationID, _ := in.int16(), in.int16(), in.int32(), in.string()
	// The response to ApiVersions is the same from version 3 on.
	if known, ok := versions[key]; !ok || version < known || version > known && key != apiVersionsKey {
		log.Fatalf("the floor does not have version %d of API %d", version, key)
	}
	if key == fetchKey {
		c.fetch(correlationID, in)
		return
	}
	position := len(*out)
	start := out.beginSized()
	out.int32(correlationID)
	switch key {
	case produceKey:
		produce(in, out)
		c.holds = append(c.holds, hold{position, appended()})
	case listOffsetsKey:
		listOffsets(in, out)
	case metadataKey:
		metadata(out)
	case apiVersionsKey:
		apiVersions(out)
	case initProducerIDKey:
		out.int32(0).int16(0).int64(1).int16(0)
	default:
		coordinate(key, in, out)
	}
	out.endSized(start)
}

func produce(in *reader, out *writer) {
	counts.produces++
	in.string()
	in.take(2 + 4) // It always waits for all replicas, and without a timeout.
	count := in.partitionCount()
	out.partitionCount(count)
	for range count {
		index, batch := in.int32(), in.bytes()
		out.int32(index).int16(0).int64(partitions[index].appendAsLeader(batch)).int64(-1).int64(0)
		replicate(index, batch)
	}
	out.int32(0)
}

func listOffsets(in *reader, out *writer) {
	in.int32()
	count := in.partitionCount()
	out.partitionCount(count)
	for range count {
		index, offset := in.int32(), int64(0)
		if in.int64() != earliest {
			offset = partitions[index].highWatermark()
		}
		out.int32(index).int16(0).int64(-1).int64(offset)
	}
}

func metadata(out *writer) {
	out.int32(0).int32(len(ports))
	for id, port := range ports {
		out.int32(id).string(host).int32(port).int16(-1)
	}
	out.string("floor").int32(0)
	out.int32(1).int16(0).string(topic).int8(0).int32(len(partitions))
	for index := range partitions {
		out.int16(0).int32(index).int32(index % len(ports))
		for range 2 { // The replicas, and those that are in sync.
			out.int32(len(ports))
			for id := range ports {
				out.int32(id)
			}
		}
	}
}

func apiVersions(out *writer) {
	out.int16(0).int8(len(versions) + 1)
	for key, version := range versions {
		out.int16(key).int16(0).int16(version).int8(0)
	}
	out.int32(0).int8(0)
}
