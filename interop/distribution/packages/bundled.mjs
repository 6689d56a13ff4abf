// An application to be bundled: copies five records, each with the codec that its key names.
import assert from 'node:assert/strict';
import { Client } from '@odradek/client';
import * as credentials from '@odradek/client/credentials';
import * as kafkajs from '@odradek/client/kafkajs';
import * as properties from '@odradek/client/properties';
import * as registry from '@odradek/client/schema-registry';

async function main([bootstrapServers]) {
  for (const entry of [credentials, kafkajs, properties, registry]) {
    assert.ok(Object.keys(entry).length > 0);
  }
  const client = new Client({ bootstrapServers });
  for await (const { key, value } of client.consumer({
    topics: 'in',
    autoOffsetReset: 'earliest',
  })) {
    const compression = key.toString();
    await client.producer({ compression }).send({ topic: 'out', key, value });
    if (compression === 'zstd') break;
  }
  await client.close();
}

void main(process.argv.slice(2));
