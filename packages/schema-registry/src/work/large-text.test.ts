import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startBroker } from '@odradek/broker';
import { startRegistry } from '../server.ts';

test('a large schema is the same in the response, at its writer, and read from the topic', async () => {
  await using broker = await startBroker();
  const { bootstrapServers } = broker;
  // With seven characters in each repetition, some slice ends within a surrogate pair.
  const schema = JSON.stringify({ description: '😀"\\é'.repeat(110_000) });
  const body = JSON.stringify({
    schemaType: 'JSON',
    schema,
    metadata: { properties: { schema: '' } },
  });
  const request = { method: 'POST', headers: { 'content-type': 'application/json' }, body };
  const seen = [];
  for (let start = 0; start < 2; start++) {
    await using registry = await startRegistry({ bootstrapServers });
    const url = `${registry.url}/subjects/large/versions`;
    const answer = await (await fetch(url, request)).json();
    assert.ok(Object(answer).schema === schema);
    seen.push(JSON.stringify([answer, await (await fetch(`${url}/latest`)).json()]));
  }
  assert.ok(seen[0] === seen[1]);
});
