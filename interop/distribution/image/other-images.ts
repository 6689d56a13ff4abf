/** The ways in which Compose files and Testcontainers use the images of Apache, Confluent and Bitnami. */
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { runOrThrow } from '../../harness/programs/command.ts';
import type { Score } from '../../harness/suite.ts';
import type { Image } from './build.ts';
import { assertRecords, login, roundTrip } from './round-trip.ts';
import { Network, newVolume } from './sandbox.ts';

const combined = {
  KAFKA_NODE_ID: '1',
  KAFKA_PROCESS_ROLES: 'broker,controller',
  KAFKA_CONTROLLER_QUORUM_VOTERS: '1@kafka:9094',
  KAFKA_CONTROLLER_LISTENER_NAMES: 'CONTROLLER',
  KAFKA_LISTENERS: 'PLAINTEXT://0.0.0.0:9092,CONTROLLER://0.0.0.0:9094',
};

export async function checkOtherImages(score: Score, image: Image): Promise<void> {
  const cases: Readonly<Record<string, (image: Image) => Promise<void>>> = {
    'Testcontainers: a script that arrives late runs /etc/kafka/docker/run': testcontainers,
    'Apache: secret files, a JAAS file and a mounted settings file': secretFiles,
    'Apache: the default cluster id joins nodes, but a lost controller stops': separateRoles,
    'Confluent: a start script extends the steps of the image': confluentSteps,
    'Bitnami: three initial controllers, users, PEM files and the volume': bitnamiCluster,
    'ZooKeeper: the message says what to remove, and then the node works': zooKeeper,
  };
  for (const [name, check] of Object.entries(cases)) await score.check(name, () => check(image));
}

async function testcontainers(image: Image): Promise<void> {
  await using network = await Network.open(image, 'kafka');
  const env = { ...combined, KAFKA_LOG_FLUSH_INTERVAL_MESSAGES: '9223372036854775807' };
  const wait = 'echo waiting; until [ -f /tmp/start.sh ]; do sleep 0.1; done; /tmp/start.sh';
  const command = ['sh', '-c', wait];
  const node = await network.start({ name: 'kafka', env, command, isRootWritable: true });
  await node.logs(/waiting/);
  const script =
    '#!/bin/bash\\nexport KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://kafka:9092\\n/etc/kafka/docker/run\\n';
  await node.shell(`cd /tmp; printf '${script}' >new; chmod +x new; mv new start.sh`);
  await node.healthy();
  await roundTrip(node, { bootstrap: 'kafka:9092' });
}

/** An authority and a certificate for these hosts, as PEM files and as a PKCS #12 store. */
async function certificates(...hosts: readonly string[]): Promise<string> {
  const cwd = newVolume();
  const names = hosts.map((host) => `DNS:${host}`).join();
  const script = `openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=node -addext subjectAltName=${names} \
      -keyout kafka.keystore.key -out kafka.keystore.pem
    cp kafka.keystore.pem kafka.truststore.pem
    openssl pkcs12 -export -inkey kafka.keystore.key -in kafka.keystore.pem -out node.p12 -passout pass:secret
    echo secret >password; chmod a+r *`;
  await runOrThrow('sh', ['-ec', script], { cwd });
  return cwd;
}

async function secretFiles(image: Image): Promise<void> {
  await using network = await Network.open(image, 'kafka');
  const [secrets, config] = [await certificates('kafka'), newVolume()];
  writeFileSync(
    join(secrets, 'jaas.conf'),
    'KafkaServer { org.apache.kafka.common.security.plain.PlainLoginModule required user_ann="a"; };',
  );
  writeFileSync(
    join(config, 'server.properties'),
    'num.partitions=5\nsasl.enabled.mechanisms=PLAIN',
  );
  const env = {
    ...combined,
    KAFKA_LISTENERS: `${combined.KAFKA_LISTENERS},SASL_SSL://:9093`,
    KAFKA_ADVERTISED_LISTENERS: 'PLAINTEXT://kafka:9092, SASL_SSL://kafka:9093',
    KAFKA_LISTENER_SECURITY_PROTOCOL_MAP:
      'CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,SASL_SSL:SASL_SSL',
    KAFKA_SSL_KEYSTORE_FILENAME: 'node.p12',
    KAFKA_SSL_KEYSTORE_CREDENTIALS: 'password',
    KAFKA_SSL_KEY_CREDENTIALS: 'password',
    KAFKA_OPTS: '-Djava.security.auth.login.config=/etc/kafka/secrets/jaas.conf',
  };
  const mounts = { '/etc/kafka/secrets': secrets, '/mnt/shared/config': config };
  const node = await network.start({ name: 'kafka', env, mounts });
  await node.healthy();
  assert.doesNotMatch(node.log, /WARN/);
  const properties = [...trusting('/etc/kafka/secrets'), ...login('PLAIN', 'ann', 'a')];
  await roundTrip(node, { bootstrap: 'kafka:9093', properties });
  const described = await node.shell(
    'kafka-topics --bootstrap-server kafka:9092 --describe --topic numbers',
  );
  assert.match(described, /PartitionCount: 5/);
}

function trusting(folder: string): string[] {
  const location = `ssl.truststore.location=${folder}/kafka.truststore.pem`;
  return ['security.protocol=SASL_SSL', 'ssl.truststore.type=PEM', location];
}

async function separateRoles(image: Image): Promise<void> {
  await using network = await Network.open(image, 'kafka', 'broker');
  const controller = {
    name: 'kafka',
    env: { ...combined, KAFKA_PROCESS_ROLES: 'controller', KAFKA_LISTENERS: 'CONTROLLER://:9094' },
  };
  const roles = { KAFKA_NODE_ID: '2', KAFKA_PROCESS_ROLES: 'broker' };
  const env = { ...combined, ...roles, KAFKA_LISTENERS: 'PLAINTEXT://:9092' };
  const broker = await network.start({ name: 'broker', env });
  await broker.logs(/formatting/);
  assert.notEqual((await broker.health()).status, 0);
  const volume = { '/var/lib/kafka/data': newVolume() };
  const first = await network.start({ ...controller, mounts: volume });
  await first.healthy();
  await broker.healthy();
  await roundTrip(broker, { bootstrap: 'broker:9092' });

  const endpoints = await first.shell(
    'kafka-cluster.sh list-endpoints --bootstrap-controller localhost:9094',
  );
  assert.match(
    endpoints,
    /^ID +HOST +PORT +RACK +ENDPOINT_TYPE *\n1 +kafka +9094 +null +controller *\n$/,
  );

  await first.kill();
  const empty = await network.start(controller);
  await empty.logs(/knows it as a controller of an older one/);
  assert.equal(await empty.ended(), 1);
  await (await network.start({ ...controller, mounts: volume })).healthy();
  await assertRecords(broker, { bootstrap: 'broker:9092' });
}

async function confluentSteps(image: Image): Promise<void> {
  await using network = await Network.open(image, 'kafka');
  const format =
    'kafka-storage format --ignore-formatted -t $CLUSTER_ID -c /etc/kafka/kafka.properties';
  const script = `cd /etc/confluent/docker
    sed -i /KAFKA_ZOOKEEPER_CONNECT/d configure
    echo 'export CLUSTER_ID=from-the-script' >>bash-config
    echo '${format} --add-scram SCRAM-SHA-256=[name=ann,password=a]' >>ensure
    /etc/confluent/docker/run`;
  const env = {
    ...combined,
    KAFKA_LISTENERS: `${combined.KAFKA_LISTENERS},OUT://:9093`,
    KAFKA_ADVERTISED_LISTENERS: 'PLAINTEXT://kafka:9092,OUT://localhost:9093',
    KAFKA_LISTENER_SECURITY_PROTOCOL_MAP:
      'CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,OUT:SASL_PLAINTEXT',
    KAFKA_SASL_ENABLED_MECHANISMS: 'SCRAM-SHA-256',
    'KAFKA_LISTENER_NAME_OUT_SCRAM-SHA-256_SASL_JAAS_CONFIG':
      'org.apache.kafka.common.security.scram.ScramLoginModule required;',
  };
  const command = ['sh', '-ec', script];
  const node = await network.start({ name: 'kafka', env, command, isRootWritable: true });
  await node.healthy();
  const written = await node.shell(
    'cat /etc/kafka/kafka.properties /var/lib/kafka/data/meta.properties',
  );
  assert.match(written, /out.scram-sha-256.sasl.jaas.config=[^]*cluster.id=from-the-script/);
  const properties = ['security.protocol=SASL_PLAINTEXT', ...login('SCRAM-SHA-256', 'ann', 'a')];
  await roundTrip(node, { bootstrap: 'localhost:9093', properties });
}

async function bitnamiCluster(image: Image): Promise<void> {
  const names = ['k0', 'k1', 'k2'];
  await using network = await Network.open(image, ...names);
  const certs = '/opt/bitnami/kafka/config/certs';
  const keys = await certificates(...names);
  const env = {
    KAFKA_CLUSTER_ID: 'abcdefghijklmnopqrstuv',
    KAFKA_INITIAL_CONTROLLERS: names
      .map((name, id) => `${id}@${name}:9093:${id}23456789012345678901A`)
      .join(),
    KAFKA_CFG_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS: names.map((name) => `${name}:9093`).join(),
    KAFKA_CFG_PROCESS_ROLES: 'controller,broker',
    KAFKA_CFG_CONTROLLER_LISTENER_NAMES: 'CONTROLLER',
    KAFKA_CFG_LISTENERS: 'SASL_SSL://:9092,CONTROLLER://:9093',
    KAFKA_CFG_LISTENER_SECURITY_PROTOCOL_MAP: 'SASL_SSL:SASL_SSL,CONTROLLER:SASL_PLAINTEXT',
    KAFKA_CFG_INTER_BROKER_LISTENER_NAME: 'SASL_SSL',
    KAFKA_CFG_SASL_MECHANISM_INTER_BROKER_PROTOCOL: 'SCRAM-SHA-256',
    KAFKA_CFG_SASL_MECHANISM_CONTROLLER_PROTOCOL: 'PLAIN',
    KAFKA_CFG_DEFAULT_REPLICATION_FACTOR: '3',
    KAFKA_CLIENT_USERS: 'ann,bo',
    KAFKA_CLIENT_PASSWORDS: 'a,b',
    KAFKA_INTER_BROKER_PASSWORD: 'i',
    KAFKA_CONTROLLER_PASSWORD: 'c',
    KAFKA_TLS_TYPE: 'PEM',
  };
  const volumes = names.map(() => newVolume());
  const nodes = await Promise.all(
    names.map((name, id) => {
      const mounts = { '/bitnami': volumes[id] ?? '', [certs]: keys };
      return network.start({ name, env: { ...env, KAFKA_CFG_NODE_ID: String(id) }, mounts });
    }),
  );
  for (const node of nodes) await node.healthy();
  const [node] = nodes;
  assert.ok(node);
  const as = (...user: [string, string, string]) => ({
    bootstrap: 'k1:9092',
    properties: [...trusting(certs), ...login(...user)],
  });
  await roundTrip(node, as('SCRAM-SHA-512', 'ann', 'a'));
  await assertRecords(node, as('PLAIN', 'bo', 'b'));
  await assert.rejects(assertRecords(node, as('PLAIN', 'user', 'bitnami')));
  const stored = readFileSync(`${volumes[2]}/kafka/data/meta.properties`, 'utf8');
  assert.match(stored, /cluster.id=abcdefghijklmnopqrstuv/);
  assert.match(stored, /directory.id=223456789012345678901A/);
}

async function zooKeeper(image: Image): Promise<void> {
  await using network = await Network.open(image, 'kafka');
  const env = {
    KAFKA_BROKER_ID: '0',
    KAFKA_ADVERTISED_LISTENERS: 'PLAINTEXT://kafka:29092,OUT://localhost:9092',
    KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: 'PLAINTEXT:PLAINTEXT,OUT:PLAINTEXT',
  };
  const old = await network.start({
    name: 'kafka',
    env: { ...env, KAFKA_ZOOKEEPER_CONNECT: 'zk:2181' },
  });
  await old.logs(/Remove KAFKA_ZOOKEEPER_CONNECT and the ZooKeeper service/);
  assert.equal(await old.ended(), 1);
  const node = await network.start({ name: 'kafka', env });
  await node.healthy();
  await roundTrip(node, { bootstrap: 'localhost:9092' });
}
