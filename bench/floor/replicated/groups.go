// A group coordinator without state: each member is alone in its group, and commits are not kept.
package main

const member = "member"

func coordinate(key int, in *reader, out *writer) {
	switch key {
	case findCoordinatorKey:
		out.int16(0).int32(0).string(host).int32(ports[0])
	case joinGroupKey:
		_, _, _, _, _ = in.string(), in.take(4+4), in.string(), in.string(), in.int32()
		protocol, subscription := in.string(), in.bytes()
		out.int32(0).int16(0).int32(1).string(string(protocol)).string(member).string(member)
		out.int32(1).string(member).bytes(subscription)
	case syncGroupKey:
		_, _, _, _, _ = in.string(), in.int32(), in.string(), in.int32(), in.string()
		out.int16(0).bytes(in.bytes())
	case heartbeatKey, leaveGroupKey:
		out.int16(0)
	case offsetFetchKey:
		in.string()
		count := in.partitionCount()
		out.partitionCount(count)
		for range count {
			out.int32(in.int32()).int64(-1).string("").int16(0)
		}
	case offsetCommitKey:
		_, _, _, _ = in.string(), in.int32(), in.string(), in.int64()
		count := in.partitionCount()
		out.partitionCount(count)
		for range count {
			index, _, _ := in.int32(), in.int64(), in.string()
			out.int32(index).int16(0)
		}
	}
}
