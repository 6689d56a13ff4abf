// The types of Kafka's protocol, in its versions without tagged fields.
package main

import "encoding/binary"

var be = binary.BigEndian

type reader []byte

func (r *reader) take(size int) []byte {
	taken := (*r)[:size]
	*r = (*r)[size:]
	return taken
}

func (r *reader) int16() int     { return int(int16(be.Uint16(r.take(2)))) }
func (r *reader) int32() int     { return int(int32(be.Uint32(r.take(4)))) }
func (r *reader) int64() int64   { return int64(be.Uint64(r.take(8))) }
func (r *reader) string() []byte { return r.take(max(r.int16(), 0)) }
func (r *reader) bytes() []byte  { return r.take(max(r.int32(), 0)) }

// Reads an array of at most one topic up to its partitions, and returns their number.
func (r *reader) partitionCount() int {
	if r.int32() <= 0 {
		return 0
	}
	r.string()
	return r.int32()
}

type writer []byte

func (w *writer) int8(value int) *writer    { *w = append(*w, byte(value)); return w }
func (w *writer) int16(value int) *writer   { *w = be.AppendUint16(*w, uint16(value)); return w }
func (w *writer) int32(value int) *writer   { *w = be.AppendUint32(*w, uint32(value)); return w }
func (w *writer) int64(value int64) *writer { *w = be.AppendUint64(*w, uint64(value)); return w }

func (w *writer) string(text string) *writer {
	*w = append(*w.int16(len(text)), text...)
	return w
}

func (w *writer) bytes(bytes []byte) *writer {
	*w = append(*w.int32(len(bytes)), bytes...)
	return w
}

// Writes the counterpart of the reader's partitionCount.
func (w *writer) partitionCount(count int) *writer {
	if count == 0 {
		return w.int32(0)
	}
	return w.int32(1).string(topic).int32(count)
}

// Leaves room for the size of what follows, which endSized fills in.
func (w *writer) beginSized() int { return len(*w.int32(0)) }

func (w *writer) endSized(start int) { be.PutUint32((*w)[start-4:], uint32(len(*w)-start)) }
