import assert from 'node:assert/strict';
import test, { suite } from 'node:test';
import { checkBroker } from './broker-checks.ts';
import { BrokerValues } from './broker-values.ts';
import { standaloneSettings, standaloneWith } from './standalone.ts';

function listenersWith(told: Readonly<Record<string, string>>): (string | undefined)[] {
  const settings = standaloneWith(new Map(Object.entries(told)));
  checkBroker(new BrokerValues(settings));
  const names = ['listeners', 'controller.quorum.bootstrap.servers'];
  return names.map((name) => settings.get(name));
}

suite('a node without a settings file', () => {
  test('only needs its client address', () => {
    assert.deepEqual(listenersWith({ listeners: 'PLAINTEXT://:9092' }), [
      'PLAINTEXT://:9092,CONTROLLER://localhost:9093',
      'localhost:9093',
    ]);
    const [listeners] = listenersWith({
      listeners: 'PLAINTEXT://:9093,OTHER://:9094',
      'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,OTHER:PLAINTEXT,CONTROLLER:PLAINTEXT',
    });
    assert.equal(listeners, 'PLAINTEXT://:9093,OTHER://:9094,CONTROLLER://localhost:9095');
  });

  test('listens on all interfaces if only an advertised listener is set', () => {
    const [listeners] = listenersWith({
      'advertised.listeners': 'PLAINTEXT://broker.example:9092',
    });
    assert.equal(listeners, 'PLAINTEXT://:9092,CONTROLLER://localhost:9093');
  });

  test('gives the listener that it adds a protocol, but not the operator’s', () => {
    const told = {
      listeners: 'IN://:9092',
      'inter.broker.listener.name': 'IN',
      'listener.security.protocol.map': 'IN:PLAINTEXT',
    };
    assert.equal(listenersWith(told)[0], 'IN://:9092,CONTROLLER://localhost:9093');
    assert.throws(
      () => listenersWith({ ...told, listeners: 'IN://:9092,CONTROLLER://:9093' }),
      /No security protocol defined for listener CONTROLLER/,
    );
  });

  test('takes its id from broker.id', () => {
    const values = new BrokerValues(standaloneWith(new Map([['broker.id', '0']])));
    checkBroker(values);
    assert.equal(values.nodeId, 0);
  });

  test('keeps the settings of its controller', () => {
    const named = { listeners: 'PLAINTEXT://:9092,CONTROLLER://:9099' };
    assert.equal(listenersWith(named)[0], named.listeners);
    assert.deepEqual(standaloneWith(new Map()), standaloneSettings());
    const [, servers] = listenersWith({ 'controller.quorum.voters': '1@localhost:9093' });
    assert.equal(servers, undefined);
    const role = standaloneWith(
      new Map([
        ['process.roles', 'broker'],
        ['listeners', 'PLAINTEXT://:1'],
      ]),
    );
    assert.equal(role.get('listeners'), 'PLAINTEXT://:1');
  });
});
