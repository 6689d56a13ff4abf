"""Two clients that were written for Confluent's REST Proxy. Prints what each has read, as JSON."""
import json
import os
import sys

os.environ["KAFKAREST_LOG_LEVEL"] = "ERROR"

from kafka_rest.kafka_rest import Consumer, Producer
from pymapr_kafkarest import MaprKlient

url, count = sys.argv[1], int(sys.argv[2])
# This client's consumer adds the suffix to the name of its topic.
topic = "python-response"

payloads = [{"n": n, "text": "žluťoučký"} for n in range(count)]
Producer(kafka_rest_api_url=url, topic_id=topic).produce(payloads, "test", [f"k{n}" for n in range(count)])

binary = []
with Consumer(kafka_rest_api_url=url, topic_id="python") as consumer:
    while len(binary) < count:
        binary += consumer.consume_earliest()

client = MaprKlient(f"{url}/", "second", headers={}, topics=[topic], instance="one")
client.connect()
client.connect(clear=True)
client.subscribe()
print(json.dumps({"binary": binary, "from_position": client.consume(position=count - 2)}))
