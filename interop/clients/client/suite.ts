/**
 * The suite "client": our client with Apache Kafka and with our node. Java can read what it writes
 * and the other way round, and both can be in one group. `--only WORD` selects checks by name.
 */
import { type BrokerNode, startNode } from '../../harness/brokers/nodes.ts';
import { java } from '../../harness/programs/toolchains.ts';
import type { Score, Suite, SuiteOptions } from '../../harness/suite.ts';
import { checkGuide, compareAdministration } from './administration.ts';
import { type ClientCheck, clientChecks, offeredApis } from './checks.ts';
import { sharingChecks } from './sharing.ts';

const nodeChecks = [...clientChecks, ...sharingChecks];
const adminChecks = {
  'Apache Kafka and Odradek answer our admin client alike': compareAdministration,
  'the admin client has each operation of Java’s': checkGuide,
};

export const client: Suite = {
  name: 'client',
  proves:
    'our client and Java’s read what the other writes, share groups, and survive a killed broker',
  inputs: ['packages/broker', 'packages/client'],
  ciParts: ['lz4,consumer: a group,our transactions,share group of ours'],
  hasLongRun: true,
  run: runClient,
};

async function runClient(score: Score, { only, all }: SuiteOptions): Promise<void> {
  const jars = await java();
  if (!jars.ok) score.skip('our client with Apache Kafka and Java’s clients', jars.missing);
  const chosen = nodeChecks.filter(
    ({ name, needsJava, isLong = false }) =>
      only.matches(name) && (jars.ok || !needsJava) && (all || !only.isEmpty || !isLong),
  );
  for (const kind of jars.ok ? (['apache', 'odradek'] as const) : (['odradek'] as const)) {
    await using node = await startNode({ kind });
    await checkNode(score, node, kind, chosen);
  }
  for (const [name, check] of Object.entries(adminChecks)) {
    if (only.matches(name) && jars.ok) await score.check(name, check);
  }
}

/** Runs those of the checks whose APIs the node has. */
export async function checkNode(
  score: Score,
  node: BrokerNode,
  label: string,
  checks: readonly ClientCheck[] = nodeChecks,
): Promise<void> {
  const offered = await offeredApis(node);
  const due = checks.filter(({ needsApi }) => needsApi === undefined || offered.has(needsApi));
  const run = (check: ClientCheck) => score.check(`${label}: ${check.name}`, () => check.run(node));
  await Promise.all(due.filter(({ isPatient }) => isPatient).map(run));
  for (const check of due) if (!check.isPatient) await run(check);
}
