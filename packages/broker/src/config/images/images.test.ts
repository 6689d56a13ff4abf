import assert from 'node:assert/strict';
import test, { suite } from 'node:test';
import { checkBroker } from '../broker-checks.ts';
import { BrokerValues } from '../broker-values.ts';
import { gatherSettings, unknownSettings } from '../sources.ts';
import { containerSettings, mountedSettingsFile } from './container.ts';
import type { Surroundings } from './environment.ts';
import { newClusterOf } from './new-cluster.ts';
import { variableWarnings } from './other-variables.ts';

type Texts = Readonly<Record<string, string>>;

function around(environment: Texts, files: Texts = {}): Surroundings {
  return { environment, readFile: (path) => files[path], exists: (path) => path in files };
}

/** The settings of a container, which must be valid and all known. */
function inContainer(environment: Texts, files: Texts = {}) {
  const surroundings = around(environment, files);
  const told = gatherSettings(surroundings);
  const { settings, warnings } = containerSettings(surroundings, told);
  checkBroker(new BrokerValues(settings));
  assert.deepEqual(unknownSettings(settings), []);
  return {
    settings: Object.fromEntries(settings),
    cluster: newClusterOf(surroundings, settings, { inContainer: true }),
    warnings: [...warnings, ...variableWarnings(surroundings, told)],
  };
}

function mounted(...points: readonly string[]): Texts {
  const lines = ['/', '/var/lib/kafka/data', ...points].map((entry) => {
    const [point, type = 'ext4'] = entry.split(' ');
    return `36 35 98:0 /x ${point} rw master:1 - ${type} /dev/root rw`;
  });
  return { '/proc/self/mountinfo': lines.join('\n') };
}

suite('the listeners of a container', () => {
  test('without variables, clients reach it through a published port', () => {
    const { settings, warnings } = inContainer({}, mounted());
    assert.equal(settings['listeners'], 'PLAINTEXT://:9092,CONTROLLER://localhost:9093');
    assert.equal(settings['advertised.listeners'], 'PLAINTEXT://localhost:9092');
    assert.equal(settings['metrics.http.listener'], 'http://localhost:9404');
    assert.deepEqual(warnings, []);
  });

  test('follow from the advertised ones, the roles and the voters', () => {
    const listeners = (roles: string, voters: string, advertised = 'PLAINTEXT://b:9092') =>
      inContainer({
        KAFKA_NODE_ID: '2',
        KAFKA_PROCESS_ROLES: roles,
        KAFKA_CONTROLLER_QUORUM_VOTERS: voters,
        KAFKA_ADVERTISED_LISTENERS: advertised,
        KAFKA_LISTENERS: '',
      }).settings['listeners'];
    assert.equal(listeners('broker', '1@a:9093'), 'PLAINTEXT://:9092');
    assert.equal(listeners('controller', '1@a:7000,2@b:7001', ''), 'CONTROLLER://:7001');
    assert.equal(
      listeners('broker,controller', '2@b:7001'),
      'PLAINTEXT://:9092,CONTROLLER://:7001',
    );
  });
});

suite('a container does not start', () => {
  test('with ZooKeeper, and says what to remove', () => {
    const old = { KAFKA_ZOOKEEPER_CONNECT: 'zk:2181', KAFKA_CFG_ZOOKEEPER_SET_ACL: 'true' };
    assert.throws(
      () => inContainer(old),
      /Remove KAFKA_ZOOKEEPER_CONNECT, KAFKA_CFG_ZOOKEEPER_SET_ACL and the ZooKeeper service/,
    );
  });

  test('as a cluster of its own if it seems to be one of several', () => {
    const misspelt = { KAFKA_NODE_ID: '2', KAFKA_CONTROLLER_QUORUM_VOTER: '1@a:9093,2@b:9093' };
    for (const variables of [misspelt, { KAFKA_BROKER_ID: '3' }, { KAFKA_PROCESS_ROLES: 'broker' }])
      assert.throws(() => inContainer(variables), /no controller is named/);
    const alone = {
      KAFKA_NODE_ID: '2',
      KAFKA_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS: 'localhost:9093',
    };
    assert.equal(inContainer(alone).settings['node.id'], '2');
  });

  test('with a command in place of a value', () => {
    assert.throws(() => inContainer({ KAFKA_NODE_ID_COMMAND: 'echo 1' }), /KAFKA_NODE_ID=\$\(…\)/);
  });

  test('with two values for one setting', () => {
    assert.throws(
      () => inContainer({ KAFKA_NUM_PARTITIONS: '1', KAFKA_CFG_NUM_PARTITIONS: '2' }),
      /KAFKA_NUM_PARTITIONS and KAFKA_CFG_NUM_PARTITIONS set num.partitions to different values/,
    );
  });
});

suite('the log directory of a container', () => {
  const directory = (files: Texts) => inContainer({}, files).settings['log.dirs'];

  test('is on the volume that was mounted for any of the images', () => {
    assert.equal(directory(mounted('/tmp')), '/var/lib/kafka/data');
    assert.equal(directory(mounted('/tmp/kafka-logs tmpfs')), '/var/lib/kafka/data');
    assert.equal(directory(mounted('/tmp tmpfs', '/tmp/kafka-logs')), '/tmp/kafka-logs');
    assert.equal(directory(mounted('/bitnami')), '/bitnami/kafka/data');
    assert.equal(directory(mounted('/var/lib/odradek')), '/var/lib/odradek/data');
  });

  test('is the one that has data, and is not guessed if two have', () => {
    const old = { ...mounted('/bitnami'), '/var/lib/kafka/data/meta.properties': '' };
    assert.equal(directory(old), '/var/lib/kafka/data');
    assert.throws(
      () => directory({ ...old, '/bitnami/kafka/data/meta.properties': '' }),
      /each have the data of a node. Set KAFKA_LOG_DIRS/,
    );
  });

  test('is found on a volume that is mounted too high or too low', () => {
    for (const path of ['/bitnami/kafka', '/var/lib/kafka', '/var/lib/kafka/data/kafka/data']) {
      assert.equal(directory({ ...mounted('/bitnami'), [`${path}/meta.properties`]: '' }), path);
    }
  });

  test('can be named, with a warning if that misses the volume or its data', () => {
    const files = { ...mounted(), '/var/lib/kafka/data/meta.properties': '' };
    for (const name of ['KAFKA_LOG_DIRS', 'KAFKA_LOG_DIR']) {
      const { settings, warnings } = inContainer({ [name]: '/var/lib/kafka/database' }, files);
      assert.equal(settings['log.dirs'], '/var/lib/kafka/database');
      assert.deepEqual(
        warnings.map(({ fields }) => fields['directory']),
        ['/var/lib/kafka/database', '/var/lib/kafka/data'],
      );
    }
  });
});

suite('the variables of Apache’s and Confluent’s images', () => {
  test('the cluster id has three names, and a default only in a container', () => {
    const id = (variables: Texts) => inContainer(variables).cluster.clusterId;
    assert.equal(id({ CLUSTER_ID: '' }), '5L6g3nShT-eMCtK--X86sw');
    assert.equal(id({ KAFKA_KRAFT_CLUSTER_ID: 'b' }), 'b');
    assert.equal(id({ CLUSTER_ID: 'a', KAFKA_CLUSTER_ID: 'b' }), 'a');
    assert.equal(id({ CLUSTER_ID: 'a', KAFKA_CLUSTER_ID: 'b', KAFKA_CFG_NODE_ID: '1' }), 'b');
    assert.equal(newClusterOf(around({}), new Map(), { inContainer: false }).clusterId, undefined);
  });

  test('key stores and their passwords are files in /etc/kafka/secrets', () => {
    const named = {
      KAFKA_SSL_KEYSTORE_FILENAME: 'node.jks',
      KAFKA_SSL_KEYSTORE_CREDENTIALS: 'password',
      KAFKA_SSL_KEYSTORE_LOCATION: '/other.jks',
    };
    const files = { '/etc/kafka/secrets/password': ' a\\b \r\n \r\n' };
    const tls = { KAFKA_ADVERTISED_LISTENERS: 'PLAINTEXT://a:1,SSL://a:2' };
    const gathered = (variables: Texts, found: Texts) => gatherSettings(around(variables, found));
    const settings = gathered({ ...named, ...tls }, files);
    assert.equal(settings.get('ssl.keystore.location'), '/etc/kafka/secrets/node.jks');
    assert.equal(settings.get('ssl.keystore.password'), ' a\\b ');
    assert.equal(gathered(named, files).get('ssl.keystore.location'), '/other.jks');
    assert.throws(
      () => gathered(named, {}),
      /KAFKA_SSL_KEYSTORE_CREDENTIALS names the file \/etc\/kafka\/secrets\/password, which does not/,
    );
  });

  test('a mounted settings file is found', () => {
    const path = '/mnt/shared/config/server.properties';
    assert.equal(mountedSettingsFile(around({}, { [path]: '' })), path);
    assert.equal(mountedSettingsFile(around({})), undefined);
  });

  test('those for the JVM get a warning', () => {
    const java = { KAFKA_JMX_PORT: '9101', KAFKA_HEAP_OPTS: '', KAFKA_OPTS: '-javaagent:x.jar' };
    const [warning] = inContainer(java, mounted()).warnings;
    assert.equal(warning?.fields['names'], 'KAFKA_JMX_PORT,-javaagent in KAFKA_OPTS');
  });
});

suite('the variables of Bitnami’s image', () => {
  const node = (protocol: string) => ({
    KAFKA_ENABLE_KRAFT: 'yes',
    KAFKA_CFG_NODE_ID: '0',
    KAFKA_CFG_PROCESS_ROLES: 'controller,broker',
    KAFKA_CFG_CONTROLLER_QUORUM_VOTERS: '0@a:9093',
    KAFKA_CFG_LISTENERS: 'INTERNAL://:9092,CONTROLLER://:9093',
    KAFKA_CFG_INTER_BROKER_LISTENER_NAME: 'INTERNAL',
    KAFKA_CFG_LISTENER_SECURITY_PROTOCOL_MAP: `INTERNAL:${protocol},CONTROLLER:${protocol},X:SASL_SSL`,
  });

  test('only listeners that exist need users and certificates', () => {
    const { settings, cluster, warnings } = inContainer(node('PLAINTEXT'), mounted());
    assert.equal(settings['controller.quorum.voters'], '0@a:9093');
    assert.deepEqual([cluster.scramUsers, warnings], [[], []]);
  });

  test('users become logins, and clients cannot log in at the controller', () => {
    const users = {
      ...node('SASL_PLAINTEXT'),
      KAFKA_CFG_SASL_ENABLED_MECHANISMS: 'PLAIN,SCRAM-SHA-512',
      KAFKA_CFG_SASL_MECHANISM_INTER_BROKER_PROTOCOL: 'PLAIN',
      KAFKA_CLIENT_USERS: 'ann,bo',
      KAFKA_CLIENT_PASSWORDS_FILE: '/run/passwords',
      KAFKA_INTER_BROKER_USER: 'node',
      KAFKA_INTER_BROKER_PASSWORD: 'n',
    };
    const files = { ...mounted(), '/run/passwords': 'a"1;b\n' };
    const { settings, cluster, warnings } = inContainer(users, files);
    const options = (listener: string) =>
      settings[`listener.name.${listener}.plain.sasl.jaas.config`]?.split('required ')[1];
    assert.equal(
      options('internal'),
      'username="node" password="n" user_ann="a\\"1" user_bo="b" user_node="n";',
    );
    assert.doesNotMatch(options('controller') ?? 'ann', /ann/);
    assert.equal(cluster.scramUsers.length, 3);
    assert.equal(cluster.scramUsers[1], 'SCRAM-SHA-512=[name=bo,password=b]');
    assert.throws(() => inContainer(users, { '/run/passwords': '\n' }), /which is empty/);
    assert.match(warnings[0]?.message ?? '', /default password/);
    assert.deepEqual(inContainer({ ...users, KAFKA_CONTROLLER_PASSWORD: 'c' }, files).warnings, []);
    assert.throws(
      () => inContainer({ ...users, KAFKA_CLIENT_USERS: 'ann' }, files),
      /has 1 entries/,
    );
  });

  test('certificates have fixed names, and clients need one by default', () => {
    const certs = '/opt/bitnami/kafka/config/certs/kafka';
    const files = { [`${certs}.keystore.jks`]: '', [`${certs}.truststore.jks`]: '' };
    const tls = { ...node('SSL'), KAFKA_CERTIFICATE_PASSWORD: 'p' };
    const { settings } = inContainer({ ...tls, KAFKA_TLS_INTERNAL_CLIENT_AUTH: 'none' }, files);
    assert.equal(settings['ssl.keystore.location'], `${certs}.keystore.jks`);
    assert.equal(settings['ssl.truststore.password'], 'p');
    assert.equal(settings['ssl.client.auth'], 'required');
    assert.equal(settings['listener.name.internal.ssl.client.auth'], 'none');
    assert.throws(
      () => inContainer({ ...tls, KAFKA_TLS_TYPE: 'PEM' }, files),
      /kafka.keystore.key/,
    );
  });
});
