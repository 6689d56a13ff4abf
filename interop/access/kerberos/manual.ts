/** The examples of `docs/operate/kerberos.md`, and the services that it says can log in. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Client } from '@odradek/client';
import { parseProperties } from '@odradek/world/text';
import { startNode } from '../../harness/brokers/nodes.ts';
import { freePort } from '../../harness/programs/ports.ts';
import type { Score } from '../../harness/suite.ts';
import { fileOf, servicesLogIn } from '../services.ts';
import { keytabLogin, REALM } from './realm.ts';
import { type Scene, SERVICE } from './scene.ts';

const PAGE = join(import.meta.dirname, '../../../docs/operate/kerberos.md');
const AUTHORIZER = 'org.apache.kafka.metadata.authorizer.StandardAuthorizer';

/** Only addresses, the keytab and realms are replaced. The local realm is that of the partner too. */
export async function examples(score: Score, scene: Scene): Promise<void> {
  const ports = { port: await freePort(), controllerPort: await freePort() };
  const [address, controller] = [`localhost:${ports.port}`, `localhost:${ports.controllerPort}`];
  const page = readFileSync(PAGE, 'utf8')
    .replace(':9092', address)
    .replace(':9093', controller)
    .replace('/etc/odradek/kafka.keytab', scene.keytabs[SERVICE])
    .replace('node1.example.com', 'localhost')
    .replaceAll(/(EXAMPLE|PARTNER)\.COM/g, REALM);
  const [ofNode = '', rules = '', ofClient = ''] = Array.from(
    page.matchAll(/```properties\n([^`]*)```/g),
    ([, text]) => text,
  );
  const env = { KRB5_CONFIG: scene.realm.configFile, KAFKA_OPTS: '' };
  const properties = {
    ...Object.fromEntries(parseProperties(ofNode + rules)),
    'advertised.listeners': `SASL_PLAINTEXT://${address},CONTROLLER://${controller}`,
    'controller.quorum.bootstrap.servers': controller,
    'authorizer.class.name': AUTHORIZER,
    'super.users': 'User:kafka;User:ann-partner',
  };
  await using _node = await startNode({ kind: 'odradek', ports, properties, environment: env });
  const create = async (principal: string, keytab: string) => {
    const variables = { ...env, KRB5CCNAME: await scene.realm.kinit(principal, keytab) };
    return scene.command(address, ['topics', 'create', principal], fileOf(ofClient), variables);
  };
  await score.check("the manual's node, rule and client file work together", async () => {
    const { status, stderr } = await create('ann', scene.keytabs.ann);
    assert.equal(status, 0, stderr);
    const other = await create('bob', await scene.realm.add('bob'));
    assert.match(other.stderr, /AUTHORIZATION_FAILED/);
  });
}

export async function services(score: Score, scene: Scene): Promise<void> {
  await using started = await scene.startNode('odradek', {
    'sasl.enabled.mechanisms': 'GSSAPI,SCRAM-SHA-512',
  });
  const { bootstrap } = started.node;
  const visitor = { username: 'visitor', password: 'secret' };
  await using client = new Client({ bootstrapServers: bootstrap });
  const { username: name, password } = visitor;
  await client.admin().alterScramUsers([{ name, mechanism: 'SCRAM-SHA-512', password }]);
  const login = {
    'bootstrap.servers': started.address,
    'security.protocol': 'SASL_PLAINTEXT',
    'sasl.kerberos.service.name': 'kafka',
    'sasl.jaas.config': keytabLogin('ann', scene.keytabs.ann),
  };
  await servicesLogIn(score, bootstrap, { login, visitor, env: { KAFKA_OPTS: scene.javaFlag } });
}
