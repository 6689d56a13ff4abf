/** The image by itself: its files, its users, its services and its memory. */
import assert from 'node:assert/strict';
import { readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { eventually } from '@odradek/world/testing';
import type { Score } from '../../harness/suite.ts';
import type { Image } from './build.ts';
import { assertRecords, roundTrip } from './round-trip.ts';
import { type Container, Network, newVolume } from './sandbox.ts';

const MIB = 1024 * 1024;
const bootstrap = 'localhost:9092';

export async function checkOwnDefaults(score: Score, image: Image): Promise<void> {
  await score.check('at most 350 MB, no root, no settings, and volumes for any user', async () => {
    score.say(`the image has ${Math.round(image.sizeBytes / 1e6)} MB`);
    assert.ok(image.sizeBytes <= 350e6);
    assert.equal(image.config.User, '1000:1000');
    assert.doesNotMatch(image.config.Env.join('\n'), /^KAFKA_/m);
    for (const path of ['var/lib/kafka/data', 'var/lib/odradek', 'bitnami/kafka'])
      assert.equal(statSync(join(image.root, path)).mode & 0o777, 0o777, path);
  });
  await score.check('without variables: any user id, closed HTTP ports, an orderly stop', () =>
    checkPlainStart(image),
  );
  await score.check('console, registry, Connect and SQL work on a read-only root', () =>
    checkServices(image),
  );
  await score.check('`odradek start` as the command stays within a limit of 256 MiB', () =>
    checkMemory(score, image),
  );
}

async function checkPlainStart(image: Image): Promise<void> {
  await using network = await Network.open(image, 'kafka');
  const spec = { name: 'kafka', userId: 54_321, mounts: { '/var/lib/kafka/data': newVolume() } };
  const node = await network.start(spec);
  await node.healthy();
  assert.doesNotMatch(node.log, /WARN|ERROR/);
  assert.match(await node.shell('readlink /proc/1/exe; ! touch /tmp/x'), /node/);
  await roundTrip(node, { bootstrap });
  const ports =
    'for port in 8080 8081 8082 8083 8432 9092 9093 9404; do ! nc kafka $port </dev/null || echo $port; done';
  assert.equal(await node.shell(ports), '9092\n');
  assert.doesNotMatch(await node.shell('cat /proc/[0-9]*/status || true'), /zombie/);
  assert.equal(await node.stop(), 0);
  assert.match(node.log, /INFO stopped/);

  const again = await network.start(spec);
  await again.healthy();
  await assertRecords(again, { bootstrap });
  process.kill(again.pid, 'SIGSTOP');
  assert.notEqual((await again.health()).status, 0);
}

async function checkServices(image: Image): Promise<void> {
  await using network = await Network.open(image, 'kafka');
  const files = newVolume();
  writeFileSync(join(files, 'worker.properties'), '');
  writeFileSync(join(files, 'lines'), Array.from({ length: 20 }, (_, i) => `${i + 1}\n`).join(''));
  const env = {
    KAFKA_CONSOLE_LISTENER: 'http://0.0.0.0:8080',
    KAFKA_SCHEMA_REGISTRY_LISTENER: 'http://0.0.0.0:8081',
    KAFKA_GATEWAY_LISTENER: 'http://0.0.0.0:8082',
    KAFKA_GATEWAY_ANONYMOUS_ENABLE: 'true',
    KAFKA_SQL_LISTENER: 'http://0.0.0.0:8432',
    KAFKA_CONNECT_WORKER_CONFIG: '/files/worker.properties',
  };
  const mounts = { '/files': files, '/tmp': newVolume() };
  const node = await network.start({ name: 'kafka', env, mounts });
  await node.healthy();
  const schema = { schema: '"string"' };
  assert.match(await post(node, 'kafka:8081/subjects/s/versions', schema), /"id":1/);
  const config = {
    'connector.class': 'FileStreamSource',
    'value.converter': 'org.apache.kafka.connect.storage.StringConverter',
    file: '/files/lines',
    topic: 'from-connect',
  };
  await post(node, 'localhost:8083/connectors', { name: 'lines', config });
  await assertRecords(node, { bootstrap, topic: 'from-connect' });
  assert.match(await node.shell('wget -qO- http://kafka:8080/'), /<html/);
  const query = { topic: 'from-connect', from: 'oldest' };
  await eventually(async () =>
    assert.match(await post(node, 'kafka:8080/api/messages', query), /"20"/),
  );
  const records = [{ value: 1 }];
  assert.match(await post(node, 'kafka:8082/topics/over-http', { records }), /"offset":0/);
  const sum = 'SELECT sum(_value) FROM "from-connect"';
  assert.match(await node.shell(`odradek sql '${sum}'`), /210/);
  assert.equal(await node.stop(), 0);
}

function post(node: Container, address: string, body: object): Promise<string> {
  const type = "--header 'Content-Type: application/json'";
  return node.shell(`wget -qO- ${type} --post-data '${JSON.stringify(body)}' http://${address}`);
}

async function checkMemory(score: Score, image: Image): Promise<void> {
  await using network = await Network.open(image, 'kafka');
  const mounts = { '/var/lib/odradek': newVolume(), '/tmp': newVolume() };
  const memoryBytes = 256 * MIB;
  const command = ['odradek', 'start'];
  const node = await network.start({ name: 'kafka', command, mounts, memoryBytes });
  await node.logs(/Kafka Server started/);
  assert.match(node.log, /limitBytes=268435456 .*queued.max.request.bytes=33554432/);
  const peakMib = (): number =>
    Number(/VmHWM:\s*(\d+)/.exec(readFileSync(`/proc/${node.pid}/status`, 'utf8'))?.[1]) / 1024;
  const idleMib = peakMib();
  await node.shell(
    'kafka-producer-perf-test.sh --topic load --num-records 300000 --record-size 1000 ' +
      `--throughput -1 --bootstrap-server ${bootstrap}`,
  );
  score.say(`memory: ${Math.round(idleMib)} MiB after the start, ${Math.round(peakMib())} at most`);
  assert.ok(peakMib() * MIB < memoryBytes);
  assert.equal(await node.stop(), 0);
}
