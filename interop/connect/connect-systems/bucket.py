"""Creates the bucket, or prints the objects under a prefix as Python's libraries read them."""
import gzip
import io
import json
import os
import sys

import boto3
import fastavro
import pyarrow.parquet

s3 = boto3.client("s3", endpoint_url=sys.argv[1], region_name="us-east-1",
                  aws_access_key_id="test", aws_secret_access_key="secret")
readers = {
    "gz": lambda file: [json.loads(line, parse_float=str) for line in gzip.open(file)],
    "avro": lambda file: list(fastavro.reader(file)),
    "parquet": lambda file: pyarrow.parquet.ParquetFile(file).read(use_threads=False).to_pylist(),
}

if len(sys.argv) == 2:
    s3.create_bucket(Bucket="lake")
else:
    for each in s3.list_objects_v2(Bucket="lake", Prefix=sys.argv[2])["Contents"]:
        key = each["Key"]
        body = io.BytesIO(s3.get_object(Bucket="lake", Key=key)["Body"].read())
        if key.startswith("columns/"):
            print(*(str(value)[-90:] for row in readers["parquet"](body) for value in row.values()))
            continue
        for row in readers[key.split(".")[-1]](body):
            print(key, row["count"], row["id"], row["price"], row["tags"], dict(row["stock"]), row["to"])

# Arrow's I/O threads can abort the interpreter while it shuts down, after all is printed.
sys.stdout.flush()
os._exit(0)
