import assert from 'node:assert/strict';
import test from 'node:test';
import { clientSecurity } from './index.ts';

const KRB5 = 'com.sun.security.auth.module.Krb5LoginModule required';
const OAUTH = 'org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required';

function saslOf(settings: Readonly<Record<string, string>>) {
  const all = { 'security.protocol': 'SASL_SSL', ...settings };
  return clientSecurity(new Map(Object.entries(all))).sasl;
}

test("a Kerberos login has the options of Java's module", () => {
  const read = (options: string, more = {}): unknown =>
    JSON.parse(JSON.stringify(saslOf({ 'sasl.jaas.config': `${KRB5} ${options};`, ...more })));
  const common = { mechanism: 'GSSAPI', serviceName: 'kafka' };
  assert.deepEqual(
    read('serviceName=kafka useKeyTab=TRUE keyTab="file:///a%20b" principal="ann@SHOP"'),
    { ...common, keytab: '/a b', principal: 'ann@SHOP' },
  );
  assert.deepEqual(
    read('useKeyTab=false keyTab="/unused" useTicketCache=true ticketCache="/cache"', {
      'sasl.kerberos.service.name': 'kafka',
      'sasl.kerberos.ticket.renew.jitter': '0',
    }),
    { ...common, ticketCache: '/cache', renewal: { jitter: 0 } },
  );
});

test('a file that cannot work here is refused with the name of the setting', () => {
  const oauth = { 'sasl.mechanism': 'OAUTHBEARER', 'sasl.jaas.config': `${OAUTH};` };
  const url = { 'sasl.oauthbearer.token.endpoint.url': 'https://issuer.test/token' };
  const cache = { 'sasl.jaas.config': `${KRB5} useTicketCache=true serviceName=kafka;` };
  const cases = [
    [{}, 'sasl.mechanism is GSSAPI'],
    [{ 'sasl.jaas.config': `${KRB5} useTicketCache=true;` }, 'sasl.kerberos.service.name'],
    [{ ...cache, 'sasl.kerberos.service.name': 'other' }, 'sasl.kerberos.service.name'],
    [{ ...cache, 'sasl.kerberos.ticket.renew.jitter': 'much' }, 'renew.jitter'],
    [{ 'sasl.jaas.config': `${KRB5} serviceName=kafka;` }, 'useKeyTab'],
    [{ ...oauth, 'sasl.login.callback.handler.class': 'a.Handler' }, 'handler.class=a.Handler'],
    [{ ...oauth, 'sasl.login.class': 'a.Login' }, 'sasl.login.class=a.Login'],
    [{ ...oauth, ...url, 'sasl.oauthbearer.jwt.retriever.class': 'a.B' }, 'retriever.class=a.B'],
    [{ ...oauth, ...url, 'sasl.oauthbearer.assertion.file': '/a' }, 'assertion.file'],
    [{ ...oauth, 'sasl.jaas.config': `${OAUTH} extension_auth="x";` }, 'extension_auth'],
    [{ ...oauth, 'sasl.jaas.config': `${OAUTH} extension_a="x\\1auth=y";` }, 'extension_a'],
    [{ 'sasl.mechanism': 'PLAIN', 'sasl.client.callback.handler.class': 'a.B' }, 'class=a.B'],
    [{ ...cache, 'ssl.engine.factory.class': 'a.Engine' }, 'ssl.engine.factory.class'],
  ] as const;
  for (const [settings, named] of cases)
    assert.throws(
      () => saslOf(settings),
      (error: Error) => error.name === 'PropertyError' && error.message.includes(named),
      named,
    );
});

test('a Java class is ignored if the file has the credentials without it', () => {
  const sasl = saslOf({
    'sasl.mechanism': 'OAUTHBEARER',
    'sasl.login.callback.handler.class': 'a.Handler',
    'sasl.oauthbearer.token.endpoint.url': 'file:///token',
  });
  assert.equal(sasl?.mechanism, 'OAUTHBEARER');
});
