// floor: the least that a broker must do for rawload's requests, to show what the machine allows.
//
// Produce: reads the batch, checks its CRC, appends it to the partition's file, and answers.
// Fetch: sends the next megabyte of that file with sendfile. There are no indexes, segments or
// checks of records. It prints its address, and serves until it is killed.
package main

import (
	"bufio"
	"encoding/binary"
	"fmt"
	"hash/crc32"
	"io"
	"log"
	"net"
	"os"
	"path/filepath"
	"sync"
)

const fetchBytesMax = 1 << 20

var (
	be         = binary.BigEndian
	castagnoli = crc32.MakeTable(crc32.Castagnoli)
	partitions sync.Map
)

type partition struct {
	sync.Mutex
	file *os.File
	// The end of each batch in the file.
	ends []int64
	size int64
}

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func main() {
	listener := must(net.Listen("tcp", "127.0.0.1:0"))
	fmt.Println(listener.Addr())
	for {
		go serve(must(listener.Accept()))
	}
}

// The name is the topic and the partition as they are in a request, and in its response.
func partitionOf(name []byte) *partition {
	known, ok := partitions.Load(string(name))
	if !ok {
		path := filepath.Join(os.Args[1], fmt.Sprintf("%x", name))
		file := must(os.OpenFile(path, os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o644))
		known, _ = partitions.LoadOrStore(string(name), &partition{file: file})
	}
	return known.(*partition)
}

func serve(conn net.Conn) {
	defer conn.Close()
	in := bufio.NewReaderSize(conn, 4096)
	out := bufio.NewWriter(conn)
	memory := make([]byte, 2<<20)
	var reader fetcher
	for {
		if _, err := io.ReadFull(in, memory[:4]); err != nil {
			return
		}
		request := memory[:be.Uint32(memory)]
		must(io.ReadFull(in, request))
		body := request[10+be.Uint16(request[8:]):]
		if be.Uint16(request) == 0 {
			produce(body[12:], out)
		} else {
			reader.fetch(body[21:], conn)
		}
		if in.Buffered() < len(request) {
			out.Flush()
		}
	}
}

func produce(topic []byte, out io.Writer) {
	name := topic[:2+be.Uint16(topic)+8]
	batch := topic[len(name)+4:]
	if crc32.Checksum(batch[21:], castagnoli) != be.Uint32(batch[17:]) {
		log.Fatal("wrong checksum")
	}
	p := partitionOf(name)
	p.Lock()
	p.size += int64(must(p.file.Write(batch)))
	p.ends = append(p.ends, p.size)
	p.Unlock()
	response := make([]byte, 12+len(name)+30)
	be.PutUint32(response, uint32(len(response)-4))
	out.Write(response)
}

// Reads a partition from its beginning, whatever offset is asked for.
type fetcher struct {
	file     *os.File
	batch    int
	position int64
}

func (f *fetcher) fetch(topic []byte, conn net.Conn) {
	name := topic[:2+be.Uint16(topic)+8]
	p := partitionOf(name)
	if f.file == nil || f.batch == len(p.ends) {
		*f = fetcher{file: must(os.Open(p.file.Name()))}
	}
	from := f.position
	for ; f.batch < len(p.ends) && p.ends[f.batch]-from <= fetchBytesMax; f.batch++ {
		f.position = p.ends[f.batch]
	}
	size := f.position - from
	head := make([]byte, 16+len(name)+26)
	be.PutUint32(head, uint32(int64(len(head)-4)+size))
	be.PutUint32(head[len(head)-4:], uint32(size))
	must(conn.Write(head))
	must(io.CopyN(conn, f.file, size))
}
