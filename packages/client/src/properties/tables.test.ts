import assert from 'node:assert/strict';
import test from 'node:test';
import {
  clientProperties,
  clientSecurity,
  consumerProperties,
  faultsOf,
  optionsOf,
  PropertyError,
  producerProperties,
} from './index.ts';

test('only properties that are set and in the table become options', () => {
  const given = { acks: 'ALL', 'linger.ms': ' 5 ', 'enable.idempotence': 'False', other: 'x' };
  assert.deepEqual(optionsOf(producerProperties, given), {
    acks: -1,
    lingerMs: 5,
    idempotent: false,
  });
});

test('the check of the cluster can be turned off', () => {
  const given = { 'metadata.cluster.check.enable': 'false', 'bootstrap.resolve.timeout.ms': '5' };
  assert.deepEqual(optionsOf(clientProperties, given), { clusterCheck: false });
});

test('assignors are named by Java class', () => {
  const list = 'org.apache.kafka.clients.consumer.RangeAssignor, CooperativeStickyAssignor';
  assert.deepEqual(optionsOf(consumerProperties, { 'partition.assignment.strategy': list }), {
    assignors: ['range', 'cooperative-sticky'],
  });
});

test('every invalid value is named', () => {
  const given = {
    'check.crcs': 'no',
    'fetch.max.bytes': '',
    'fetch.min.bytes': '-1',
    'group.protocol': 'toString',
    'isolation.level': 'read-committed',
    'session.timeout.ms': '1.5',
  };
  assert.deepEqual([...faultsOf(consumerProperties, given).keys()].sort(), Object.keys(given));
  assert.throws(() => optionsOf(consumerProperties, given), PropertyError);
});

test('a login is read from sasl.jaas.config', () => {
  const given = new Map([
    ['security.protocol', 'SASL_PLAINTEXT'],
    ['sasl.mechanism', 'PLAIN'],
  ]);
  const module = 'org.apache.kafka.common.security.plain.PlainLoginModule required';
  given.set('sasl.jaas.config', `${module} username="a" password="b";`);
  assert.deepEqual(clientSecurity(given), {
    sasl: { mechanism: 'PLAIN', username: 'a', password: 'b' },
  });
  given.set('sasl.jaas.config', `${module};`);
  assert.throws(() => clientSecurity(given), PropertyError);
});
