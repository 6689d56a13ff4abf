"""
`delay.py FROM TO MILLISECONDS` joins two TAP devices, and delays the frames from the first to the
second. It stands in for netem, which not every kernel has.
"""
import collections
import fcntl
import os
import select
import struct
import sys
import time

TUNSETIFF, IFF_TAP, IFF_NO_PI = 0x400454CA, 0x0002, 0x1000
FRAME_BYTES_MAX = 65536
# Further frames are dropped, as by a router with a full queue.
WAITING_MAX = 10000


def attach(name):
    tap = os.open("/dev/net/tun", os.O_RDWR)
    fcntl.ioctl(tap, TUNSETIFF, struct.pack("16sH22x", name.encode(), IFF_TAP | IFF_NO_PI))
    return tap


near, far, delay_seconds = attach(sys.argv[1]), attach(sys.argv[2]), int(sys.argv[3]) / 1000
waiting = collections.deque()
print("attached", flush=True)
while True:
    timeout = max(0, waiting[0][0] - time.monotonic()) if waiting else None
    for tap in select.select([near, far], [], [], timeout)[0]:
        frame = os.read(tap, FRAME_BYTES_MAX)
        if tap == far:
            os.write(near, frame)
        elif len(waiting) < WAITING_MAX:
            waiting.append((time.monotonic() + delay_seconds, frame))
    while waiting and waiting[0][0] <= time.monotonic():
        os.write(far, waiting.popleft()[1])
