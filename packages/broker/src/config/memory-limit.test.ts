import assert from 'node:assert/strict';
import test from 'node:test';
import { checkBroker } from './broker-checks.ts';
import { BrokerValues } from './broker-values.ts';
import { settingsForMemory } from './memory-limit.ts';
import { standaloneWith } from './standalone.ts';

const MIB = 1024 * 1024;

/** A request, the queue of requests and the cleaner's buffer, in MiB. */
function sizes(limitMib: number, told: Readonly<Record<string, number>> = {}): number[] {
  const settings = new Map(Object.entries(told).map(([name, mib]) => [name, String(mib * MIB)]));
  const added = settingsForMemory(settings, limitMib * MIB);
  checkBroker(new BrokerValues(standaloneWith(new Map([...settings, ...added]))));
  return [...added.values()].map((text) => Number(text) / MIB);
}

test('below 1 GiB of memory, each large buffer gets an eighth', () => {
  assert.deepEqual(sizes(512), [64, 64, 64]);
  assert.deepEqual(sizes(960), [100, 120, 120]);
  assert.deepEqual(sizes(64), [16, 16, 16]);
  assert.deepEqual([sizes(0), sizes(1024)], [[], []]);
});

test('sizes that are set stay, and the others make room for them', () => {
  assert.deepEqual(sizes(256, { 'socket.request.max.bytes': 100 }), [100, 32]);
  assert.deepEqual(sizes(256, { 'message.max.bytes': 40 }), [80, 80, 32]);
  assert.deepEqual(
    sizes(256, { 'message.max.bytes': 1, 'queued.max.request.bytes': 200 }),
    [32, 32],
  );
});
