/** The MQTT connectors against Mosquitto and its own clients. */
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Properties } from '@odradek/connect';
import { preview } from '@odradek/connect/worker';
import { connectors } from '@odradek/connectors';
import { example, exampleSink, exampleSource, valuesOf } from '@odradek/connectors/testing';
import { eventually } from '@odradek/world/testing';
import { temporaryFolder } from '../../harness/programs/cache.ts';
import { ended, killGroup, runOrThrow, startInBackground } from '../../harness/programs/command.ts';
import { checkExample } from '../../harness/programs/example.ts';
import { freePort } from '../../harness/programs/ports.ts';
import { installed } from '../../harness/programs/servers.ts';
import type { Score } from '../../harness/suite.ts';
import { checkMqttContracts } from './contract-mqtt.ts';

export async function checkMqtt(score: Score): Promise<void> {
  const port = String(await freePort());
  const publisher = installed('mosquitto_pub');
  const folder = temporaryFolder('mqtt');
  writeFileSync(join(folder, 'acl'), 'topic readwrite #\ntopic deny locked/no\n');
  writeFileSync(
    join(folder, 'conf'),
    `user root\nlistener ${port} 127.0.0.1\nallow_anonymous true\nacl_file ${folder}/acl\nmax_packet_size 10000\nlog_type all\n`,
  );
  const logFile = join(folder, 'log');
  using server = startInBackground(installed('mosquitto'), ['-c', join(folder, 'conf')], {
    logFile,
  });
  const publish = (message: string) =>
    runOrThrow(publisher, ['-p', port, '-q', '1', '-t', 'sensors/a', '-m', message]);
  await eventually(() => publish('0'));
  const address = { 'mqtt.server.uri': `mqtt://127.0.0.1:${port}` };
  await using source = await exampleSource('mqtt#sensors', address);
  await using sink = await exampleSink('mqtt#commands', {
    ...address,
    'mqtt.retained.enabled': 'true',
  });

  await score.check(
    'MQTT: what was not written comes again, and so does what came meanwhile',
    async () => {
      await eventually(() => assert.match(source.logged.join(), /subscribed/));
      await publish('1');
      assert.partialDeepStrictEqual(await source.take(1), [{ key: 'sensors/a', value: 1 }]);
      await publish('2');
      await source.stop();
      await publish('3');
      await source.restart();
      assert.deepEqual(await valuesOf(source, 2), [2, 3]);
    },
  );
  await score.check('MQTT: the sink publishes in order, and a key stays one level', async () => {
    await sink.write([{ key: 'a/#', value: { on: true } }]);
    assert.equal(
      (await runOrThrow('mosquitto_sub', ['-p', port, '-v', '-C', '1', '-t', 'devices/+'])).stdout,
      'devices/a%2F%23 {"on":true}\n',
    );
    assert.equal(sink.problems.size, 0);
    await sink.write([{ key: 'a/#', value: { note: '__debezium_unavailable_value' } }]);
    assert.match([...sink.problems.values()].join(), /REPLICA IDENTITY FULL/);
    await sink.restart({ 'mqtt.topic': 'sensors/b' });
    const values = Array.from({ length: 500 }, (_, index) => index);
    await sink.write(values.map((value) => ({ value })));
    assert.deepEqual(await valuesOf(source, 500), values);
  });
  await score.check('MQTT: the example "fleet" gets its positions', () =>
    checkExample('fleet', `--mqtt=${address['mqtt.server.uri']}`),
  );
  const scene: Scene = {
    address,
    publish: (topic, ...flags) =>
      runOrThrow(publisher, ['-p', port, '-q', '1', '-t', topic, ...flags]),
    log: () => readFileSync(logFile, 'utf8'),
  };
  for (const [name, check] of Object.entries(moreChecks))
    await score.check(`MQTT: ${name}`, () => check(scene));
  await checkMqttContracts(score, port, scene.log);
  await score.check('MQTT: a killed server fails both tasks', async () => {
    killGroup(server, 'SIGKILL');
    await ended(server);
    await assert.rejects(source.take(1), /the MQTT broker at/);
    await assert.rejects(sink.write([{ value: 1 }]), /the MQTT broker at/);
  });
}

interface Scene {
  readonly address: Properties;
  publish(topic: string, ...flags: string[]): Promise<unknown>;
  log(): string;
}

async function subscribed(name: string, changes: Properties): ReturnType<typeof exampleSource> {
  const source = await exampleSource('mqtt#sensors', {
    name,
    'mqtt.topics': `${name}/#`,
    ...changes,
  });
  await eventually(() => assert.match(source.logged.join(), /subscribed/));
  return source;
}

const moreChecks: Record<string, (scene: Scene) => Promise<void>> = {
  async 'a removed filter brings nothing more'({ address, publish, log }) {
    await using source = await subscribed('two', { ...address, 'mqtt.topics': 'two/a,two/b' });
    source.commit();
    await source.stop();
    await publish('two/b', '-m', '1');
    await source.restart({ 'mqtt.topics': 'two/a' });
    await eventually(() => assert.match(log(), /UNSUBSCRIBE from odradek-two/));
    await publish('two/a', '-m', '2');
    assert.deepEqual(await valuesOf(source, 1), [2]);
  },

  async 'an empty payload is a tombstone, and a bad one doubles no other'({ address, publish }) {
    await using source = await subscribed('bad', address);
    await publish('bad/a', '-r', '-n');
    await publish('bad/a', '-m', '{');
    await publish('bad/a', '-m', '3');
    assert.deepEqual(await valuesOf(source, 1), [null]);
    await assert.rejects(source.take(1), /not JSON/);
    await source.restart({ 'errors.tolerance': 'all' });
    assert.deepEqual([await valuesOf(source, 1), source.rejected.length], [[3], 1]);
  },

  async 'version 5 keeps the session, has headers, and repeats no retained message'({
    address,
    publish,
  }) {
    await publish('five/a', '-r', '-m', '1');
    await using source = await subscribed('five', { ...address, 'mqtt.version': '5' });
    assert.deepEqual(await valuesOf(source, 1), [1]);
    await publish('other', '-n');
    await source.stop();
    await publish('five/a', '-m', '2', '-V', '5', '-D', 'publish', 'user-property', 'unit', 'K');
    await source.restart();
    assert.partialDeepStrictEqual(await source.take(1), [
      { value: 2, headers: [{ key: 'unit', value: 'K' }] },
    ]);
    await eventually(() => assert.match(source.logged.join(), /subscribed.*subscribed/));
    await publish('five/a', '-m', '3');
    assert.deepEqual(await valuesOf(source, 1), [3]);
  },

  async 'the sink reports what the broker refuses'({ address }) {
    await using sink = await exampleSink('mqtt#commands', {
      ...address,
      'mqtt.topic': 'locked/${key}',
      'errors.tolerance': 'all',
    });
    await sink.write([
      { key: 'no', value: 1 },
      { key: 'yes', value: 1 },
      { key: 'large', value: 'x'.repeat(10_000) },
    ]);
    assert.deepEqual(
      sink.rejected.map(({ record }) => record.key),
      ['large', 'no'],
    );
    await sink.restart({ 'mqtt.topic': 'locked/no' });
    await assert.rejects(sink.write([{ value: 1 }]), /PermanentError.*Not authorized/);
  },

  async 'a trial leaves the session of the running connector alone'({ address, publish }) {
    await publish('tried/a', '-r', '-m', '1');
    await using source = await subscribed('tried', address);
    const config = {
      ...example('mqtt#sensors'),
      ...address,
      name: 'tried',
      'mqtt.topics': 'tried/#',
    };
    assert.equal(
      (await preview(config, { plugins: connectors, count: 1, timeoutMs: 30_000 })).length,
      1,
    );
    await publish('tried/a', '-m', '2');
    assert.deepEqual(await valuesOf(source, 2), [1, 2]);
  },
};
