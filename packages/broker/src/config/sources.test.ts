import assert from 'node:assert/strict';
import test, { suite } from 'node:test';
import { fromEnvironment, gatherSettings, unknownSettings } from './sources.ts';

suite('sources of settings', () => {
  test('the command line overrides the environment, which overrides the file', () => {
    const settings = gatherSettings({
      file: 'a=file\nb=file\nc=file\n',
      environment: { KAFKA_B: 'environment', KAFKA_C: 'environment' },
      overrides: ['c=line', ' d = line = more '],
    });
    assert.deepEqual(Object.fromEntries(settings), {
      a: 'file',
      b: 'environment',
      c: 'line',
      d: 'line = more',
    });
  });

  test('in variable names, one underscore is a dot, two are an underscore, three a hyphen', () => {
    const settings = fromEnvironment({
      KAFKA_LOG_DIRS: '/data',
      KAFKA_LISTENER_NAME_SASL__SSL_SCRAM___SHA___256_SASL_JAAS_CONFIG: 'secret',
      KAFKA_HEAP_OPTS: '-Xmx1G',
      KAFKA_VERSION: '4.3.1',
      PATH: '/bin',
      KAFKA_UNSET: undefined,
    });
    assert.deepEqual(Object.fromEntries(settings), {
      'log.dirs': '/data',
      'listener.name.sasl_ssl.scram-sha-256.sasl.jaas.config': 'secret',
    });
  });

  test('variables have the same result as the file that Kafka’s container image creates', () => {
    const settings = fromEnvironment({
      KAFKA_SUPER_USERS: 'User:a;\\\n    User:b',
      KAFKA_SSL_KEYSTORE_KEY: ' one\\ntwo\nthree ',
      KAFKA_RULES: 'RULE:^CN=(a\\\\.b)$/$1/\\u00fc',
    });
    assert.deepEqual(Object.fromEntries(settings), {
      'super.users': 'User:a;User:b',
      'ssl.keystore.key': 'one\ntwo\nthree ',
      rules: 'RULE:^CN=(a\\.b)$/$1/ü',
    });
    assert.throws(() => fromEnvironment({ KAFKA_LOG_DIRS: 'C:\\users' }), { name: 'ConfigError' });
  });

  test('Java’s JAAS file is used', () => {
    const path = '/etc/kafka/kafka_server_jaas.conf';
    const option = '-Djava.security.auth.login.config=';
    for (const options of [
      `${option}${path}`,
      `-Xmx1g ${option}/old ${option}=${path} -Dx=y`,
      `"${option}${path}"`,
      `${option}file:${path}`,
      `${option}file://${path}`,
    ]) {
      const settings = gatherSettings({ environment: { KAFKA_OPTS: options } });
      assert.deepEqual(
        Object.fromEntries(settings),
        { 'java.security.auth.login.config': path },
        options,
      );
    }
    assert.equal(gatherSettings({ environment: { KAFKA_OPTS: '-Xmx1g' } }).size, 0);
  });

  test('overrides must have the form NAME=VALUE', () => {
    for (const override of ['a', '=b', '']) {
      assert.throws(() => gatherSettings({ overrides: [override] }), {
        name: 'ConfigError',
        message: `Invalid command line properties: ${override}`,
      });
    }
  });

  test('an unreadable file is an error', () => {
    assert.throws(() => gatherSettings({ file: 'a=\\u1' }), {
      name: 'ConfigError',
      message: 'Malformed \\uxxxx encoding in a: a backslash is written \\\\',
    });
  });

  test('unknown settings are reported', () => {
    const names = ['node.id', 'confluent.x', 'listener.name.a.ssl.key.password', 'constructor'];
    const settings = new Map(names.map((name) => [name, '']));
    assert.deepEqual(unknownSettings(settings), ['confluent.x', 'constructor']);
  });

  test('a listener can have only settings that exist', () => {
    const names = ['sasl.mechanism', 'sasl.enabled.mechanisms', 'plain.sasl.jaas.config'];
    const settings = new Map(names.map((name) => [`listener.name.out.${name}`, '']));
    assert.deepEqual(unknownSettings(settings), ['listener.name.out.sasl.mechanism']);
  });

  test('settings of an authorizer are known if there is one', () => {
    const named = new Map([['super.users', 'User:admin']]);
    assert.deepEqual(unknownSettings(named), ['super.users']);
    named.set('authorizer.class.name', 'StandardAuthorizer');
    assert.deepEqual(unknownSettings(named), []);
  });
});
