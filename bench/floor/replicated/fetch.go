// Fetch v10, with long polling and one session for each connection.
package main

import "time"

const (
	sessionID       = 1
	sessionNotFound = 70
)

type session struct {
	// By partition; empty before the first fetch.
	wanted []wanted
	// The rest describes the last request.
	isWaiting            bool
	deadline             time.Time
	correlationID, epoch int
}

type wanted struct {
	offset int64
	// 0 if the partition is not in the session.
	bytesMax int
}

func (c *connection) fetch(correlationID int, in *reader) {
	counts.fetches++
	s, now := &c.session, time.Now()
	in.int32()
	s.deadline = now.Add(time.Duration(in.int32()) * time.Millisecond)
	in.take(4 + 4 + 1 + 4) // The limits of the response, the isolation level and the session's id.
	s.correlationID, s.epoch = correlationID, in.int32()
	if s.wanted == nil && s.epoch > 0 {
		start := c.out.beginSized()
		c.out.int32(correlationID).int32(0).int16(sessionNotFound).int32(0).int32(0).endSized(start)
		return
	}
	if s.epoch <= 0 {
		s.wanted = append(s.wanted[:0], make([]wanted, len(partitions))...)
	}
	for range in.partitionCount() {
		index, _, offset, _, bytesMax := in.int32(), in.int32(), in.int64(), in.int64(), in.int32()
		s.wanted[index] = wanted{offset, bytesMax}
	}
	for range in.partitionCount() {
		s.wanted[in.int32()] = wanted{}
	}
	s.isWaiting = true
	c.tryFetch(now)
}

// Responds if there are records, or the deadline has passed.
func (c *connection) tryFetch(now time.Time) {
	s, all, ready := &c.session, 0, 0
	for index, w := range s.wanted {
		if w.bytesMax > 0 {
			all++
			if w.offset < partitions[index].highWatermark() {
				ready++
			}
		}
	}
	if ready == 0 && now.Before(s.deadline) {
		return
	}
	s.isWaiting = false
	id, count, isIncremental := sessionID, all, s.epoch > 0
	if isIncremental {
		count = ready
	} else if s.epoch < 0 {
		id = 0
	}
	start := c.out.beginSized()
	c.out.int32(s.correlationID).int32(0).int16(0).int32(id).partitionCount(count)
	for index, w := range s.wanted {
		p := &partitions[index]
		if w.bytesMax == 0 || isIncremental && w.offset >= p.highWatermark() {
			continue
		}
		c.out.int32(index).int16(0).int64(p.highWatermark()).int64(p.highWatermark()).int64(0).int32(-1)
		p.read(w.offset, w.bytesMax, &c.out)
	}
	c.out.endSized(start)
}
