// The partitions: a file for each, and on the leader the ends of its batches and its last bytes.
package main

import (
	"hash/crc32"
	"log"
	"path/filepath"
	"slices"
	"sort"
	"strconv"
	"syscall"
)

const tailBytesMax = 64 << 10

type partition struct {
	fd int
	// Where each batch begins, and where the next one will.
	bounds []bound
	// The index of the bound at the high watermark.
	visible int
	// The end of the file, so that a consumer that keeps up costs no read.
	tail []byte
}

type bound struct{ offset, position int64 }

var (
	castagnoli = crc32.MakeTable(crc32.Castagnoli)
	partitions []partition
)

func openPartitions(folder string, count int) {
	for index := range count {
		path := filepath.Join(folder, strconv.Itoa(nodeID)+"-"+strconv.Itoa(index))
		fd := must(syscall.Open(path, syscall.O_CREAT|syscall.O_RDWR|syscall.O_APPEND, 0o644))
		partitions = append(partitions, partition{fd: fd, bounds: []bound{{}}})
	}
}

func (p *partition) highWatermark() int64 { return p.bounds[p.visible].offset }

func (p *partition) write(batch []byte) {
	if crc32.Checksum(batch[21:], castagnoli) != be.Uint32(batch[17:]) {
		log.Fatal("wrong checksum")
	}
	if size, errno := transfer(syscall.SYS_WRITE, p.fd, batch); size != len(batch) {
		log.Fatalf("wrote %d of %d bytes: %v", size, len(batch), errno)
	}
}

// Gives the batch its offsets, and returns the first.
func (p *partition) appendAsLeader(batch []byte) int64 {
	end := p.bounds[len(p.bounds)-1]
	be.PutUint64(batch, uint64(end.offset))
	p.write(batch)
	p.bounds = append(p.bounds, bound{end.offset + int64(be.Uint32(batch[57:])), end.position + int64(len(batch))})
	if len(p.tail)+len(batch) > tailBytesMax {
		p.tail = p.tail[:0]
	}
	p.tail = append(p.tail, batch...)
	return end.offset
}

// Writes the committed batches from an offset on: at least one, and no further ones beyond bytesMax.
func (p *partition) read(offset int64, bytesMax int, out *writer) {
	first := sort.Search(p.visible, func(index int) bool { return p.bounds[index+1].offset > offset })
	from, end := p.bounds[first].position, min(first+1, p.visible)
	for end < p.visible && p.bounds[end+1].position-from <= int64(bytesMax) {
		end++
	}
	size := int(p.bounds[end].position - from)
	if inTail := len(p.tail) - int(p.bounds[len(p.bounds)-1].position-from); inTail >= 0 {
		out.bytes(p.tail[inTail : inTail+size])
		return
	}
	start := len(*out.int32(size))
	*out = slices.Grow(*out, size)[:start+size]
	must(syscall.Pread(p.fd, (*out)[start:], from))
}
