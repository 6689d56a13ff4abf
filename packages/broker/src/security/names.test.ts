import assert from 'node:assert/strict';
import test, { suite } from 'node:test';
import { PropertyError } from '@odradek/client/connection';
import { parseLogins } from '@odradek/client/credentials';
import * as fc from 'fast-check';
import { ConfigError } from '../config/config-error.ts';
import { cipherName, parseJaas } from './credential-readers.ts';
import { PrincipalMapping } from './principal-mapping.ts';

suite('JAAS logins', () => {
  test('are parsed with and without quotes, one or several', () => {
    const entries = parseJaas(
      'org.example.PlainLoginModule required username="ann" password=\'s;e=c\'\n' +
        ' user_ann="a\\"b" count=3; other.Module OPTIONAL;',
    );
    assert.deepEqual(
      entries.map(({ module, options }) => [module, Object.fromEntries(options)]),
      [
        [
          'org.example.PlainLoginModule',
          { username: 'ann', password: 's;e=c', user_ann: 'a"b', count: '3' },
        ],
        ['other.Module', {}],
      ],
    );
    assert.deepEqual(parseJaas('  '), []);
  });

  test('have the quotes, escapes and comments of java.io.StreamTokenizer', () => {
    const [entry] = parseJaas(
      '// of the shop\nPlainLoginModule /* always */ required\n' +
        String.raw`a="x\ty\101\1012\377\400\8\a\q" b='x"\'y' // c="no"` +
        '\n/** d="no" */ e="/* no comment */" f="//";',
    );
    assert.deepEqual(Object.fromEntries(entry?.options ?? []), {
      a: 'x\tyAA2\u00ff 08\u0007q',
      b: 'x"\'y',
      e: '/* no comment */',
      f: '//',
    });
  });

  test('with errors are refused without showing a value', () => {
    for (const text of [
      'Module',
      'Module required',
      'Module must user="secret";',
      'Module required user;',
      'Module required user=;',
      'Module required user="secret',
      'Module required user="secret"',
      ';',
    ]) {
      assert.throws(
        () => parseJaas(text),
        (error) => error instanceof ConfigError && !error.message.includes('secret'),
        text,
      );
    }
  });

  test('with arbitrary text are parsed or throw a ConfigError', async () => {
    await fc.assert(
      fc.property(fc.string({ unit: fc.constantFrom(...'ab="\'; \\\n') }), (text) => {
        try {
          parseJaas(text);
        } catch (error) {
          assert.ok(error instanceof ConfigError);
        }
      }),
      { numRuns: 2000 },
    );
  });

  test('in a file are found by name', () => {
    const logins = parseLogins(`
      /** As in Kafka's documentation. */
      KafkaServer {
          org.apache.kafka.common.security.plain.PlainLoginModule required
          username="admin"
          password="admin-secret"
          user_admin="admin-secret"
          user_alice="alice-secret";

          org.apache.kafka.common.security.scram.ScramLoginModule required
          username="admin"
          password="admin-secret";
      };
      "external.KafkaServer" { Other optional; };
    `);
    assert.deepEqual([...logins.keys()], ['KafkaServer', 'external.KafkaServer']);
    const [first, second] = logins.get('KafkaServer') ?? [];
    assert.equal(first?.options.get('user_alice'), 'alice-secret');
    assert.match(second?.module ?? '', /ScramLoginModule$/);
    for (const text of ['A', 'A {', 'A { B required; }', 'A { B required }', '{ };', 'A;']) {
      assert.throws(() => parseLogins(text), PropertyError, text);
    }
  });
});

suite('rules for principals from certificates', () => {
  const rules =
    'RULE:^CN=(.*?),OU=ServiceUsers.*$/$1/, RULE:^CN=(.*?),OU=(.*?),O=(.*?),L=(.*?),ST=(.*?),C=(.*?)$/$1@$2/L,' +
    'RULE:^.*[Cc][Nn]=([a-zA-Z0-9.]*).*$/$1/U, DEFAULT';
  const cases: readonly (readonly [string, string, string | undefined])[] = [
    ['DEFAULT', 'CN=ann,O=x', 'CN=ann,O=x'],
    [rules, 'CN=Ann,OU=ServiceUsers,O=Org', 'Ann'],
    [rules, 'CN=Adm,OU=Admin,O=Org,L=L,ST=S,C=DE', 'adm@admin'],
    [rules, 'O=Org,CN=joe.x,C=DE', 'JOE.X'],
    [rules, 'OU=nobody', 'OU=nobody'],
    ['RULE:^CN=(.*)$/$1/', 'OU=nobody', undefined],
    ['RULE:^CN=(.*?),.*$/$1$2/', 'CN=a,O=b', 'a$2'],
    ['RULE:^CN=((\\\\, *|\\w)+)(,.*|$)/$1/,DEFAULT', 'CN=x\\, y,O=b', 'x\\, y'],
    ['RULE:^CN=(.*?)\\/.*$/$1/', 'CN=a/b', 'a'],
  ];
  for (const [text, from, to] of cases) {
    test(`${text} makes ${to} of ${from}`, () => {
      assert.equal(new PrincipalMapping(text).nameOf(from), to);
    });
  }

  test('are refused if they are invalid', () => {
    for (const text of ['RULE:^CN=(.*', 'RULE:(/$1/', 'rule', 'DEFAULT/L']) {
      assert.throws(() => new PrincipalMapping(text), ConfigError, text);
    }
  });
});

test('cipher suites have the names of Java and of OpenSSL', () => {
  for (const [java, openssl] of [
    ['TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256', 'ECDHE-RSA-AES128-GCM-SHA256'],
    ['TLS_ECDHE_ECDSA_WITH_AES_256_CBC_SHA384', 'ECDHE-ECDSA-AES256-SHA384'],
    ['TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256', 'ECDHE-RSA-CHACHA20-POLY1305'],
    ['TLS_RSA_WITH_AES_128_CBC_SHA', 'AES128-SHA'],
    ['TLS_AES_256_GCM_SHA384', 'TLS_AES_256_GCM_SHA384'],
    ['ECDHE-RSA-AES128-SHA', 'ECDHE-RSA-AES128-SHA'],
  ] as const) {
    assert.equal(cipherName(java), openssl);
  }
});
