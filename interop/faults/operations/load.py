"""The librdkafka clients of the suite "operations"; load.ts describes arguments and output."""
import itertools
import json
import os
import sys
import threading

from confluent_kafka import Consumer, KafkaException, Producer

bootstrap, topic, partitions = sys.argv[1], sys.argv[2], range(int(sys.argv[3]))
# With so many restarts the default would soon be at its 10 seconds.
common = {"bootstrap.servers": bootstrap, "reconnect.backoff.max.ms": 500}
common.update(json.loads(os.environ.get("CLIENT_SETTINGS", "{}")))
stopping = threading.Event()


def say(line):
    os.write(1, f"{line}\n".encode())


def fail(error):
    print(error, file=sys.stderr, flush=True)
    os._exit(1)


def numbers(pause_seconds):
    return itertools.takewhile(lambda _: not stopping.wait(pause_seconds), itertools.count())


def delivered(error, message):
    if error:
        fail(error)
    say(f"acknowledged {message.value().decode()}")


def write(name="librdkafka"):
    producer = Producer({**common, "acks": "all", "enable.idempotence": True})
    for number in numbers(0.1):
        for partition in partitions:
            value = f"{name}/{partition} {number}"
            producer.produce(topic, value, partition=partition, on_delivery=delivered)
        producer.poll(0)
    producer.flush()
    say("finished")


def write_transactions(name="librdkafka-transactional"):
    producer = Producer({**common, "transactional.id": name})
    producer.init_transactions()
    for number in numbers(0.2):
        producer.begin_transaction()
        if not commit(producer, name, number):
            producer.abort_transaction()
    say("finished")


def commit(producer, name, number):
    values = [f"{name}/{partition} {number}" for partition in partitions]
    try:
        for partition, value in enumerate(values):
            producer.produce(topic, value, partition=partition)
        producer.flush()
        if number % 5 == 4:
            return False
        producer.commit_transaction()
    except KafkaException as error:
        if not error.args[0].txn_requires_abort():
            raise
        print(error, file=sys.stderr)
        return False
    for value in values:
        say(f"acknowledged {value}")
    return True


def read():
    consumer = Consumer({
        **common,
        "group.id": "librdkafka",
        "auto.offset.reset": "earliest",
        "auto.commit.interval.ms": 500,
        "isolation.level": "read_committed",
        "check.crcs": True,
    })
    consumer.subscribe([topic])
    while True:
        message = consumer.poll()
        if message.error():
            print(message.error(), file=sys.stderr)
        else:
            say(f"read {message.value().decode()} {message.offset()}")


threading.excepthook = lambda raised: fail(repr(raised.exc_value))
for task in (write, write_transactions, read):
    threading.Thread(target=task).start()
for _ in sys.stdin:
    stopping.set()
os._exit(0)
