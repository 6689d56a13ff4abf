// The event loop. A turn reads once from each ready socket, and then writes once to each that has output.
package main

import (
	"slices"
	"syscall"
	"time"
	"unsafe"
)

const readBytesMin = 64 << 10

type connection struct {
	fd      int
	in      []byte
	out     writer
	isPeer  bool
	isFull  bool // The socket did not take all output.
	holds   []hold
	session session
	// For a peer: how many appends it has sent, how many of those were acknowledged, and how many of ours it has written.
	received, confirmed, written int64
}

// The output from this position on waits until so many appends are committed.
type hold struct {
	position int
	appends  int64
}

var (
	poller      = must(syscall.EpollCreate1(0))
	connections []*connection
	byFd        = map[int]*connection{}
)

func serve(listener int) {
	watch(syscall.EPOLL_CTL_ADD, listener, syscall.EPOLLIN)
	watch(syscall.EPOLL_CTL_ADD, syscall.Stdin, syscall.EPOLLIN)
	events := make([]syscall.EpollEvent, 256)
	for timeout := time.Second; ; timeout = finishTurn() {
		count, _, errno := syscall.RawSyscall6(syscall.SYS_EPOLL_PWAIT, uintptr(poller),
			uintptr(unsafe.Pointer(&events[0])), uintptr(len(events)), uintptr(timeout.Milliseconds()+1), 0, 0)
		if errno == syscall.EINTR {
			continue
		}
		for _, event := range events[:count] {
			switch fd := int(event.Fd); fd {
			case listener:
				open(accept(listener))
			case syscall.Stdin:
				printCounts()
			default:
				byFd[fd].read()
			}
		}
	}
}

// Returns the time until the first fetch expires.
func finishTurn() time.Duration {
	hasGrown, now, timeout := commit(), time.Now(), time.Second
	for _, c := range connections {
		if c.session.isWaiting && (hasGrown || !now.Before(c.session.deadline)) {
			c.tryFetch(now)
			c.handleFrames()
		}
		if c.session.isWaiting {
			timeout = min(timeout, c.session.deadline.Sub(now))
		}
		c.flush()
	}
	return max(timeout, 0)
}

func open(fd int) *connection {
	check(syscall.SetNonblock(fd, true))
	check(syscall.SetsockoptInt(fd, syscall.IPPROTO_TCP, syscall.TCP_NODELAY, 1))
	watch(syscall.EPOLL_CTL_ADD, fd, syscall.EPOLLIN)
	c := &connection{fd: fd}
	connections, byFd[fd] = append(connections, c), c
	return c
}

func (c *connection) read() {
	c.in = slices.Grow(c.in, readBytesMin)
	size, errno := transfer(syscall.SYS_READ, c.fd, c.in[len(c.in):cap(c.in)])
	if errno == syscall.EAGAIN {
		return
	}
	if size <= 0 {
		check(syscall.Close(c.fd))
		delete(byFd, c.fd)
		connections = slices.DeleteFunc(connections, func(other *connection) bool { return other == c })
		return
	}
	c.in = c.in[:len(c.in)+size]
	c.handleFrames()
}

// Responses keep their order, so requests behind a waiting fetch wait too.
func (c *connection) handleFrames() {
	rest := c.in
	for !c.session.isWaiting && len(rest) >= 4 && len(rest) >= 4+int(be.Uint32(rest)) {
		end := 4 + be.Uint32(rest)
		if c.isPeer {
			c.handlePeerFrame(rest[4:end])
		} else {
			c.handleRequest(rest[4:end])
		}
		rest = rest[end:]
	}
	if len(rest) < len(c.in) {
		c.in = c.in[:copy(c.in, rest)]
	}
}

func (c *connection) flush() {
	c.acknowledge()
	c.holds = slices.DeleteFunc(c.holds, func(h hold) bool { return h.appends <= committed })
	end := len(c.out)
	if len(c.holds) > 0 {
		end = c.holds[0].position
	}
	if end == 0 {
		return
	}
	if c.isPeer {
		counts.writesToPeers++
	}
	// If the socket has failed, the next read closes it.
	size, _ := transfer(syscall.SYS_WRITE, c.fd, c.out[:end])
	size = max(size, 0)
	c.out = c.out[:copy(c.out, c.out[size:])]
	for index := range c.holds {
		c.holds[index].position -= size
	}
	if isFull := size < end; isFull != c.isFull {
		c.isFull = isFull
		events := uint32(syscall.EPOLLIN)
		if isFull {
			events |= syscall.EPOLLOUT
		}
		watch(syscall.EPOLL_CTL_MOD, c.fd, events)
	}
}
