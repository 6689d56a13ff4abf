"""Confluent's Python serializers: peer.py BOOTSTRAP REGISTRY produce|consume CASES_AS_JSON.

Prints a JSON object with the outcome for each topic: the value, or {"error": ...}.
"""
import json
import sys
from datetime import date, datetime
from decimal import Decimal
from operator import attrgetter

import grpc
from confluent_kafka import Consumer, Producer, TopicPartition
from confluent_kafka import schema_registry as sr
from confluent_kafka.schema_registry.avro import AvroDeserializer, AvroSerializer
from confluent_kafka.schema_registry.json_schema import JSONDeserializer, JSONSerializer
from confluent_kafka.schema_registry.protobuf import ProtobufDeserializer, ProtobufSerializer
from confluent_kafka.schema_registry.rules.cel.cel_executor import CelExecutor
from confluent_kafka.schema_registry.rules.cel.cel_field_executor import CelFieldExecutor
from confluent_kafka.schema_registry.rules.jsonata.jsonata_executor import JsonataExecutor
from confluent_kafka.serialization import MessageField, SerializationContext
from google.protobuf import json_format

bootstrap, url, action, cases = sys.argv[1:]
registry = sr.SchemaRegistryClient({"url": url})
messages = grpc.protos("order.proto")
for executor in (CelExecutor, CelFieldExecutor, JsonataExecutor):
    executor.register()

# The fields of the Avro sample that JSON has no type for.
LOGICAL = {"price": Decimal, "due": date.fromisoformat, "at": datetime.fromisoformat}


def to_json(value):
    if isinstance(value, datetime):
        return value.isoformat(timespec="milliseconds").replace("+00:00", "Z")
    return str(value)


def schema_of(options):
    references = []
    for each in options.get("references", []):
        schema = sr.Schema(json.dumps(each["schema"]), options["schemaType"])
        registry.register_schema(each["name"], schema)
        version = registry.lookup_schema(each["name"], schema).version
        references.append(sr.SchemaReference(each["name"], each["name"], version))
    return sr.Schema(json.dumps(options["schema"]), options["schemaType"], references)


def config_of(options):
    if "version" in options:
        return {"use.latest.with.metadata": options["version"]["metadata"]}
    return {}


def produce(case):
    options, value = case["writer"], case["value"]
    conf = {**config_of(options), "auto.register.schemas": "version" not in options}
    if options.get("idLocation") == "header":
        conf["schema.id.serializer"] = sr.header_schema_id_serializer
    if options["schemaType"] == "PROTOBUF":
        message_type = attrgetter(options["message"])(messages)
        serialize = ProtobufSerializer(message_type, registry, conf)
        value = json_format.ParseDict(value, message_type())
    elif options["schemaType"] == "JSON":
        serialize = JSONSerializer(schema_of(options), registry, conf=conf)
    else:
        serialize = AvroSerializer(registry, schema_of(options), conf=conf)
        value = {key: LOGICAL[key](item) if key in LOGICAL else item for key, item in value.items()}
    context = SerializationContext(case["topic"], MessageField.VALUE, [])
    payload = serialize(value, context)
    producer = Producer({"bootstrap.servers": bootstrap})
    producer.produce(case["topic"], payload, partition=0, headers=context.headers)
    assert producer.flush(30) == 0
    return {}


def consume(case):
    consumer = Consumer({"bootstrap.servers": bootstrap, "group.id": "python"})
    consumer.assign([TopicPartition(case["topic"], 0, 0)])
    record = consumer.poll(30)
    consumer.close()
    context = SerializationContext(case["topic"], MessageField.VALUE, record.headers())
    conf, schema_type = config_of(case.get("reader", {})), case["writer"]["schemaType"]
    if schema_type == "PROTOBUF":
        message_type = attrgetter(case["writer"]["message"])(messages)
        message = ProtobufDeserializer(message_type, conf, registry)(record.value(), context)
        return json_format.MessageToDict(message)
    if schema_type == "JSON":
        return JSONDeserializer(None, None, registry, conf)(record.value(), context)
    return AvroDeserializer(registry, conf=conf)(record.value(), context)


def outcome(case):
    try:
        return produce(case) if action == "produce" else consume(case)
    except Exception as error:
        return {"error": repr(error.__cause__ or error)}


print(json.dumps({case["topic"]: outcome(case) for case in json.loads(cases)}, default=to_json))
