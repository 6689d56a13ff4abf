"""A day of an application with confluent-kafka (librdkafka): see daily.ts, whose lines are the same."""

import sys
import threading
import time

from confluent_kafka import Consumer, KafkaException, Producer

bootstrap, name, listed = sys.argv[1:]
topics = listed.split(",")
ended = threading.Event()
saying = threading.Lock()
SILENCE_S_MAX = 20
CLOSE_S_MAX = 20
common = {
    "bootstrap.servers": bootstrap,
    "topic.metadata.refresh.interval.ms": 5000,
    "log_level": 0,
}


def say(line):
    with saying:
        print(line, flush=True)


def watch():
    sys.stdin.read()
    ended.set()


def read():
    """A topic that is made anew begins with a lower leader epoch than the one before had. librdkafka then
    goes on asking the old leader (confluentinc/librdkafka#4898), of Apache Kafka too: only a new consumer reads it."""
    while not ended.is_set():
        consumer = read_while_all_is_read()
        # It can hang for ever in here, after its topics have gone.
        closing = threading.Thread(target=consumer.close, daemon=True)
        closing.start()
        closing.join(CLOSE_S_MAX)


def read_while_all_is_read():
    consumer = Consumer(
        common
        | {
            "group.id": name,
            "auto.offset.reset": "earliest",
            "isolation.level": "read_committed",
            "auto.commit.interval.ms": 500,
            "allow.auto.create.topics": True,
        }
    )
    consumer.subscribe(topics)
    last_read = dict.fromkeys(topics, time.monotonic())
    while not ended.is_set() and time.monotonic() - min(last_read.values()) < SILENCE_S_MAX:
        message = consumer.poll(0.5)
        if message is not None and message.error() is None:
            last_read[message.topic()] = time.monotonic()
            say(f"r {message.topic()} {message.value().decode()}")
    return consumer


def transaction(producer, number):
    failures = []
    producer.begin_transaction()
    for topic in topics:
        producer.produce(
            topic, f"{name} {number}".encode(), on_delivery=lambda e, _: e and failures.append(e)
        )
    producer.flush(10)
    if failures:
        producer.abort_transaction(10)
        return False
    producer.commit_transaction(10)
    for topic in topics:
        say(f"w {topic} {number}")
    return True


def write():
    """A producer keeps the old leader of a recreated topic too, and then aborts one transaction after the other."""
    number = 0
    while not ended.is_set():
        producer = Producer(common | {"transactional.id": name, "delivery.timeout.ms": 10000})
        try:
            producer.init_transactions(30)
            last_commit = time.monotonic()
            while not ended.is_set():
                if time.monotonic() - last_commit > SILENCE_S_MAX:
                    raise KafkaException(f"no commit for {SILENCE_S_MAX} s")
                number += 1
                try:
                    if transaction(producer, number):
                        last_commit = time.monotonic()
                except KafkaException as error:
                    if not error.args[0].txn_requires_abort():
                        raise
                    producer.abort_transaction(10)
                time.sleep(0.02)
        except KafkaException as error:
            say(f"again {error}")
            time.sleep(0.2)


threading.Thread(target=watch, daemon=True).start()
reader = threading.Thread(target=read)
reader.start()
write()
reader.join()
