import assert from 'node:assert/strict';
import { test } from 'node:test';
import { connectors } from '@odradek/connectors';
import { withoutSecrets } from './connect-secrets.ts';

function shown(topic: string, key: string, value: object | string): string | undefined {
  const text = typeof value === 'string' ? value : JSON.stringify(value);
  return withoutSecrets(topic, { key: Buffer.from(key), value: Buffer.from(text) })?.toString();
}

test('hides secrets of connectors and tasks, and the session key, in any topic', () => {
  const properties = { topics: 't', 'connection.password': 'a', url: 'redis://u:b@host' };
  for (const key of ['connector-x', 'task-x-0'])
    assert.equal(
      shown('configs', key, { properties }),
      '{"properties":{"topics":"t","connection.password":"••••","url":"••••"}}',
    );
  assert.equal(
    shown('configs', 'session-key', { key: 'c', 'creation-timestamp': 1 }),
    '{"key":"••••","creation-timestamp":1}',
  );
  assert.equal(shown('_connect-configs', 'connector-x', '{"properties":{"password":"a"'), '••••');
});

test('leaves other records alone', () => {
  assert.equal(shown('configs', 'connector-x', { properties: { topics: 't' } }), undefined);
  assert.equal(shown('jobs', 'task-1', { id: 1, properties: { token: 'a' } }), undefined);
  assert.equal(shown('jobs', 'task-1', 'password'), undefined);
});

test('hides each setting that a plugin declares as a password', () => {
  const names = connectors.flatMap((plugin) =>
    Object.entries(plugin.settings ?? {}).flatMap(([name, { type }]) =>
      type === 'PASSWORD' ? name : [],
    ),
  );
  assert.ok(names.length > 10);
  const visible = names.filter(
    (name) => !shown('c', 'connector-x', { properties: { [name]: 'a' } }),
  );
  assert.deepEqual([...new Set(visible)], []);
});
