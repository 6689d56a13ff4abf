// System calls. Go's package net would add reads that find nothing, and wake-ups of its scheduler.
package main

import (
	"syscall"
	"time"
	"unsafe"
)

func loopback(port int) *syscall.SockaddrInet4 {
	return &syscall.SockaddrInet4{Port: port, Addr: [4]byte{127, 0, 0, 1}}
}

func listen(port int) int {
	fd := must(syscall.Socket(syscall.AF_INET, syscall.SOCK_STREAM, 0))
	check(syscall.SetsockoptInt(fd, syscall.SOL_SOCKET, syscall.SO_REUSEADDR, 1))
	check(syscall.Bind(fd, loopback(port)))
	check(syscall.Listen(fd, 1024))
	return fd
}

func accept(listener int) int {
	fd, _, err := syscall.Accept(listener)
	return must(fd, err)
}

// Tries for a minute, since the nodes start together.
func dial(port int) int {
	for deadline := time.Now().Add(time.Minute); ; time.Sleep(10 * time.Millisecond) {
		fd := must(syscall.Socket(syscall.AF_INET, syscall.SOCK_STREAM, 0))
		if err := syscall.Connect(fd, loopback(port)); err == nil || time.Now().After(deadline) {
			return must(fd, err)
		}
		check(syscall.Close(fd))
	}
}

func watch(operation, fd int, events uint32) {
	check(syscall.EpollCtl(poller, operation, fd, &syscall.EpollEvent{Events: events, Fd: int32(fd)}))
}

// Reads or writes without telling the scheduler. The size is -1 after an error.
func transfer(call uintptr, fd int, bytes []byte) (int, syscall.Errno) {
	size, _, errno := syscall.RawSyscall(call, uintptr(fd), uintptr(unsafe.Pointer(&bytes[0])), uintptr(len(bytes)))
	return int(size), errno
}
