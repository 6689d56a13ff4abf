// Replication. Two nodes share one connection, on which each sends its appends, and the number of the
// other's that it has written. A frame is a partition and a batch, or -1 and that number.
package main

const acknowledgement = -1

var (
	peers []*connection
	// How many of this node's appends all nodes have written, and the partitions of the later ones.
	committed   int64
	uncommitted []*partition
)

// No client connects before all nodes are ready, so the first connections are those of peers.
func connectPeers(listener int) {
	for id, port := range ports {
		if id < nodeID {
			peers = append(peers, open(dial(port)))
		} else if id > nodeID {
			peers = append(peers, open(accept(listener)))
		}
	}
	for _, peer := range peers {
		peer.isPeer = true
	}
}

func appended() int64 { return committed + int64(len(uncommitted)) }

func replicate(index int, batch []byte) {
	uncommitted = append(uncommitted, &partitions[index])
	for _, peer := range peers {
		start := peer.out.beginSized()
		peer.out.int32(index).bytes(batch).endSized(start)
	}
}

func (c *connection) handlePeerFrame(frame reader) {
	if index := frame.int32(); index == acknowledgement {
		c.written = frame.int64()
	} else {
		partitions[index].write(frame.bytes())
		c.received++
	}
}

func (c *connection) acknowledge() {
	if c.received > c.confirmed {
		start := c.out.beginSized()
		c.out.int32(acknowledgement).int64(c.received).endSized(start)
		c.confirmed = c.received
	}
}

// Raises the high watermarks, and returns whether any has grown.
func commit() bool {
	everywhere := appended()
	for _, peer := range peers {
		everywhere = min(everywhere, peer.written)
	}
	count := everywhere - committed
	for _, p := range uncommitted[:count] {
		p.visible++
	}
	committed, uncommitted = everywhere, uncommitted[:copy(uncommitted, uncommitted[count:])]
	return count > 0
}
