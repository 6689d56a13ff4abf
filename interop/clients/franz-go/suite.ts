/**
 * The suite "franz-go": the client's own tests of its package kgo with our broker. They read and
 * write through chains of groups of all types with changing members.
 *
 * Without `--all`, the chains have fewer records, and three tests that only wait are skipped. With
 * it, the chains also run with connections that are closed randomly.
 */

import { type NodeKind, type NodeOptions, startNode } from '../../harness/brokers/nodes.ts';
import { runJava } from '../../harness/programs/java.ts';
import { freePort } from '../../harness/programs/ports.ts';
import { java } from '../../harness/programs/toolchains.ts';
import type { Score, Suite, SuiteOptions } from '../../harness/suite.ts';
import { CHAINS, type GoRun, kgoTests, runAndJudge } from './kgo-tests.ts';

/** With fewer records, the share group tests may see no released records, which they require. */
const records = { usual: 5000, all: 20_000 };
const WAIT_LONG = 'TestIssue337|TestIssue434|TestIssue523';
const TIMEOUT_MS = 560_000;

/** The user for the second listener, which requires SASL. */
const user = { name: 'ann', password: 'secret' };

export const franzGo: Suite = {
  name: 'franz-go',
  proves: 'franz-go’s own tests pass against our broker',
  inputs: ['packages/broker', 'interop/peers/franz-go'],
  ciParts: [],
  hasLongRun: true,
  run: runFranzGo,
};

async function runFranzGo(score: Score, options: SuiteOptions): Promise<void> {
  const jars = await java();
  if (!jars.ok) return score.skip('franz-go', jars.missing);
  const program = await kgoTests();
  if (!program.ok) return score.skip('franz-go', program.missing);
  const saslPort = await freePort();
  await using node = await startNode(await withSaslListener(options.target, saslPort));
  const credential = `SCRAM-SHA-256=[password=${user.password}]`;
  const alter = ['--alter', '--entity-type', 'users', '--entity-name', user.name];
  const added = await runJava('org.apache.kafka.tools.ConfigCommand', [
    ...['--bootstrap-server', node.bootstrap, ...alter, '--add-config', credential],
  ]);
  if (added.status !== 0) throw new Error(`no user could be added: ${added.stderr.slice(-300)}`);
  const all = options.all || options.words.length > 0;
  const environment = {
    KGO_SEEDS: node.bootstrap,
    KGO_TEST_SCRAM_SEEDS: `127.0.0.1:${saslPort}`,
    KGO_TEST_SCRAM: `${user.name}:${user.password}:256`,
    KGO_TEST_OAUTH_SEEDS: `127.0.0.1:${saslPort}`,
    KGO_TEST_RF: '1',
    KGO_TEST_RECORDS: String(all ? records.all : records.usual),
  };
  const leftOut = all ? '' : WAIT_LONG;
  const at: GoRun = {
    ...program.value,
    environment,
    leftOut,
    remark: '',
    timeoutMs: TIMEOUT_MS,
  };
  await runAndJudge(score, at, options.words.join('|') || '.');
  if (!options.all) return;
  const dying = { ...environment, KGO_TEST_CHAOS: '1' };
  const remark = ' (connections die)';
  await runAndJudge(score, { ...at, environment: dying, remark }, CHAINS);
}

/** A node with a second listener that requires SCRAM or an unsigned OAuth token. */
async function withSaslListener(kind: NodeKind, saslPort: number): Promise<NodeOptions> {
  const ports = { port: await freePort(), controllerPort: await freePort() };
  const at = { PLAINTEXT: ports.port, SASL_PLAINTEXT: saslPort, CONTROLLER: ports.controllerPort };
  const listeners = Object.entries(at).map(([name, port]) => `${name}://127.0.0.1:${port}`);
  const properties = {
    listeners: listeners.join(','),
    'advertised.listeners': listeners.join(','),
    'listener.security.protocol.map':
      'PLAINTEXT:PLAINTEXT,SASL_PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
    'sasl.enabled.mechanisms': 'SCRAM-SHA-256,OAUTHBEARER',
    'listener.name.sasl_plaintext.scram-sha-256.sasl.jaas.config':
      'org.apache.kafka.common.security.scram.ScramLoginModule required;',
    'listener.name.sasl_plaintext.oauthbearer.sasl.jaas.config':
      'org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required unsecuredLoginStringClaim_sub="broker";',
  };
  return { kind, ports, properties };
}
