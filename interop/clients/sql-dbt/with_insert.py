"""What INSERT writes, as confluent-kafka-python reads it."""

import json
import os
from datetime import date, datetime, timezone
from decimal import Decimal

import psycopg2
from checks import check, equal, main, raises, until
from confluent_kafka import OFFSET_BEGINNING, Consumer, Producer, TopicPartition
from confluent_kafka.schema_registry import SchemaRegistryClient
from confluent_kafka.schema_registry.avro import AvroDeserializer, AvroSerializer
from confluent_kafka.schema_registry.json_schema import JSONDeserializer, JSONSerializer
from confluent_kafka.schema_registry.protobuf import ProtobufDeserializer, ProtobufSerializer
from confluent_kafka.serialization import SerializationContext
from google.protobuf.api_pb2 import Method
from sql import connect, connection, run

PARTITION_COUNT = 7
registry = SchemaRegistryClient({"url": os.environ["REGISTRY_URL"]})


def produce(bootstrap, topic, records):
    # librdkafka's name for the partitioner of Java's producer.
    producer = Producer({"bootstrap.servers": bootstrap, "partitioner": "murmur2_random"})
    for key, value in records:
        producer.produce(topic, key=key, value=value)
    equal(producer.flush(20), 0, "unsent records")


def inserted(bootstrap, topic, count):
    """The records with the header `sql`, and the others."""
    consumer = Consumer({"bootstrap.servers": bootstrap, "group.id": "none", "enable.auto.commit": False})
    consumer.assign([TopicPartition(topic, each, OFFSET_BEGINNING) for each in range(PARTITION_COUNT)])
    records = []
    until(lambda: records.extend(consumer.consume(1000, 0.1)) or len(records) >= count, "all records")
    consumer.close()
    ours = [each for each in records if each.headers() == [("sql", b"1")]]
    return ours, [each for each in records if not each.headers()]


MARK = "[{key: 'sql', value: '1'}]"


@check("Avro keys have the bytes and the partitions of a producer's, and values their logical types")
def avro(bootstrap):
    def record(name, **fields):
        return json.dumps({"type": "record", "name": name, "fields": [{"name": n, "type": t} for n, t in fields.items()]})

    schema = record(
        "Order",
        price={"type": "bytes", "logicalType": "decimal", "precision": 9, "scale": 2},
        placed={"type": "long", "logicalType": "timestamp-micros"},
        due=["null", {"type": "int", "logicalType": "date"}],
    )
    order = {"price": Decimal("-12.34"), "placed": datetime(2026, 3, 1, 9, 30, 0, 1, timezone.utc), "due": date(1969, 1, 2)}
    key_of = AvroSerializer(registry, record("Key", id="long"))
    context = SerializationContext("avro", "value")
    value = AvroSerializer(registry, schema)(order, context)
    produce(bootstrap, "avro", [(key_of({"id": id}, SerializationContext("avro", "key")), value) for id in range(50)])
    columns = "avro (_key, price, placed, due, _headers)"
    tag = run(f"INSERT INTO {columns} SELECT {{id: range}}, %(price)s, %(placed)s, %(due)s, {MARK} FROM range(50)", order)
    equal(tag, "INSERT 0 50")
    ours, theirs = inserted(bootstrap, "avro", 100)
    equal({each.key(): each.partition() for each in ours}, {each.key(): each.partition() for each in theirs})
    equal({each.value() for each in ours}, {value})
    equal(AvroDeserializer(registry)(ours[0].value(), context), order)


@check("Protobuf has the message of the topic's records")
def protobuf(bootstrap):
    context = SerializationContext("protobuf", "value")
    produce(bootstrap, "protobuf", [("é", ProtobufSerializer(Method, registry)(Method(name="a"), context))])
    run(f"INSERT INTO protobuf (_key, name, request_streaming, syntax, _headers) VALUES ('é', 'b', true, 'SYNTAX_PROTO3', {MARK})")
    [ours], [theirs] = inserted(bootstrap, "protobuf", 2)
    equal(ours.partition(), theirs.partition(), "partition")
    equal(ProtobufDeserializer(Method)(ours.value(), context), Method(name="b", request_streaming=True, syntax=1))


@check("JSON fits its schema")
def json_schema(bootstrap):
    properties = {"id": {"type": "integer"}, "note": {"type": "string"}}
    schema = json.dumps({"title": "Note", "type": "object", "properties": properties})
    context = SerializationContext("json", "value")
    produce(bootstrap, "json", [(None, JSONSerializer(schema, registry)({"id": 1}, context))])
    run(f"INSERT INTO json (id, note, _headers) VALUES (%s, %s, {MARK})", (2**63 - 1, None))
    [ours], _ = inserted(bootstrap, "json", 2)
    equal(JSONDeserializer(schema, schema_registry_client=registry)(ours.value(), context), {"id": 2**63 - 1})


@check("nothing claims to undo an INSERT")
def rollback(_):
    raises(psycopg2.errors.ActiveSqlTransaction, lambda: connect().cursor().execute("INSERT INTO json (id) VALUES (3)"))
    for ending in ["ROLLBACK", "SELECT error('late')"]:
        connection.notices.clear()
        try:
            run(f"INSERT INTO json (id) VALUES (4); {ending}")
        except psycopg2.DataError:
            pass
        equal(["cannot be undone" in notice for notice in connection.notices], [True], ending)
    equal(run("SELECT id, count(*) FROM json WHERE id IN (3, 4) GROUP BY id"), [(4, 2)])


main()
