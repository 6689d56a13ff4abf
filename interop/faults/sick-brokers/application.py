"""The librdkafka clients of the suite "sick-brokers"; applications.ts describes arguments and output."""
import itertools
import os
import sys
import threading
import time

from confluent_kafka import Consumer, Producer

bootstrap, topic, group = sys.argv[1:4]
partitions, every_ms = range(int(sys.argv[4])), int(sys.argv[5])


def now_ms():
    return int(time.time() * 1000)


def say(event, text):
    os.write(1, f"{now_ms()} {event} {text}\n".encode())


def delivered(error, message):
    value = message.value().decode()
    if error:
        say("failed", f"{value} {error.name()}")
    else:
        say("acknowledged", value)


def write():
    producer = Producer({"bootstrap.servers": bootstrap})
    for due_ms in itertools.count(now_ms(), every_ms):
        while (left_ms := due_ms - now_ms()) > 0:
            producer.poll(left_ms / 1000)
        for partition in partitions:
            value = f"{partition}/{due_ms}"
            say("sent", value)
            producer.produce(topic, value, partition=partition, on_delivery=delivered)


def read():
    consumer = Consumer({"bootstrap.servers": bootstrap, "group.id": group})
    consumer.subscribe([topic])
    while True:
        message = consumer.poll()
        if message.error():
            print(message.error(), file=sys.stderr)
        else:
            say("read", message.value().decode())


def fail(raised):
    print(repr(raised.exc_value), file=sys.stderr, flush=True)
    os._exit(1)


threading.excepthook = fail
for task in (write, read):
    threading.Thread(target=task).start()
sys.stdin.read()
os._exit(0)
