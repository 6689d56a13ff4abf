/** The console of a node with TLS, users and ACLs, below a path prefix. */
import assert from 'node:assert/strict';
import type { Browser } from 'playwright-core';
import { authority, server } from '../../../packages/world/contract/example-certificates.ts';
import { client, type Issuer, startIssuer } from '../../access/security/issuer.ts';
import { startNode } from '../../harness/brokers/nodes.ts';
import { freePort } from '../../harness/programs/ports.ts';
import { type Checks, Visitor } from './visitor.ts';

export async function checkLogins(score: Checks, browser: Browser): Promise<void> {
  const origin = `https://localhost:${await freePort()}`;
  const url = `${origin}/kafka`;
  await using issuer = await startIssuer({ redirectUrl: `${url}/` });
  await using _node = await startSecured(origin, issuer);
  await using visitor = await Visitor.open(browser, url);
  const ask = (name: string, data: object) =>
    visitor.page.request.post(`${url}/api/${name}`, { data });

  await score.check('an administrator signs in, and adds a user with ACLs', async () => {
    assert.equal((await ask('topics', {})).status(), 401);
    await visitor.go('security');
    await visitor.submit('Sign in', { 'User name': 'admin', Password: 'wrong' });
    await visitor.sees('does not accept');
    await visitor.inspect('sign-in');
    await visitor.submit('Sign in', { Password: 'secret' });
    await visitor.act('Set user', { Name: 'ann', Password: 'grün:1' });
    await visitor.sees('What may ann do?');
    await visitor.inspect('users');
    for (const name of ['public-news', 'salaries'])
      assert.ok((await ask('createTopic', { name })).ok());
    await visitor.go('security?tab=acls&principal=ann');
    await visitor.act('Add ACL', {
      Principal: 'User:*',
      Match: 'prefixed',
      'Resource name': 'public-',
    });
    await visitor.sees('may read topics that begin with “public-”');
    await visitor.inspect('acls');
    await visitor.go('topics/public-news?tab=acls');
    await visitor.seesRow({ Principal: 'User:*', Permission: 'allow' });
    await visitor.inspect('topic-acls');
    await visitor.go('schemas');
    await visitor.sees('No subjects');
    await visitor.press('Sign out admin');
  });

  await score.check("a SCRAM user gets only what the cluster's ACLs allow", async () => {
    await visitor.submit('Sign in', { 'User name': 'ann', Password: 'grün:1' });
    await visitor.page.getByRole('link', { name: 'Overview' }).click();
    await visitor.sees('Not checked');
    await visitor.go('topics/public-news');
    await visitor.sees('No messages');
    assert.equal(await visitor.page.getByRole('button', { name: /Delete|Send/ }).count(), 0);
    assert.doesNotMatch(await (await ask('names', {})).text(), /salaries/);
    assert.match(await (await ask('messages', { topic: 'salaries' })).text(), /authoriz/i);
    assert.match(await (await ask('deleteTopic', { topic: 'public-news' })).text(), /authoriz/i);
    assert.equal((await ask('log', {})).status(), 403);
    await visitor.press('Sign out ann');
    await visitor.sees('Use your account');
    assert.equal((await ask('topics', {})).status(), 401);
  });

  await score.check(
    'a user signs in by OpenID Connect, and arrives at the linked page',
    async () => {
      await visitor.go('topics');
      await visitor.press('Use single sign-on');
      await visitor.sees('public-news');
      assert.equal((await ask('finishOidc', { search: '?code=old&state=old' })).status(), 400);
    },
  );
}

async function startSecured(origin: string, issuer: Issuer) {
  const ports = { port: await freePort(), controllerPort: await freePort() };
  const listeners = `PLAINTEXT://127.0.0.1:${ports.port},CONTROLLER://127.0.0.1:${ports.controllerPort},SASL_SSL://localhost:${await freePort()}`;
  const oneLine = (pem: string): string => pem.replaceAll('\n', ' ');
  const properties = {
    listeners,
    'advertised.listeners': listeners,
    'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,SASL_SSL:SASL_SSL',
    'ssl.keystore.type': 'PEM',
    'ssl.keystore.key': oneLine(server.key),
    'ssl.keystore.certificate.chain': oneLine(server.certificates),
    'ssl.truststore.type': 'PEM',
    'ssl.truststore.certificates': oneLine(authority),
    'sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-512,OAUTHBEARER',
    'listener.name.sasl_ssl.plain.sasl.jaas.config':
      'org.apache.kafka.common.security.plain.PlainLoginModule required user_admin="secret";',
    'listener.name.sasl_ssl.oauthbearer.sasl.server.callback.handler.class':
      'org.apache.kafka.common.security.oauthbearer.OAuthBearerValidatorCallbackHandler',
    'sasl.oauthbearer.jwks.endpoint.url': issuer.keysUrl,
    'sasl.oauthbearer.expected.audience': 'kafka',
    'sasl.oauthbearer.expected.issuer': issuer.url,
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users': 'User:admin;User:ANONYMOUS',
    'schema.registry.listener': 'https://localhost:0',
    'console.listener': origin,
    'console.path.prefix': '/kafka',
    'console.oidc.issuer.url': issuer.url,
    'console.oidc.client.id': client.id,
    'console.oidc.client.secret': client.secret,
    'console.oidc.scope': 'openid consume',
  };
  return startNode({ kind: 'odradek', ports, properties });
}
