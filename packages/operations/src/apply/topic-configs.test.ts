import assert from 'node:assert/strict';
import test from 'node:test';
import type { ConfigEntry } from '@odradek/client';
import { configDifference } from './topic-configs.ts';

test('switching tiered storage off, or removing its setting, is named as destroying data', () => {
  const name = 'remote.storage.enable';
  const warningsOf = (value: string, wanted?: string): string => {
    const topic = { name: 't', configs: wanted === undefined ? {} : { [name]: wanted } };
    const entry = { name, value, type: 'BOOLEAN', source: 'DYNAMIC_TOPIC_CONFIG' } as ConfigEntry;
    return configDifference(topic, [entry], 'remove').warnings.join();
  };
  assert.match(warningsOf('true', 'false'), /^destroys data: .* only in remote storage/);
  assert.match(warningsOf('true'), /^destroys data: .* only in remote storage/);
  assert.equal(warningsOf('false', 'true'), '');
});
