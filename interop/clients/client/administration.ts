/**
 * Sends the same calls of our admin client to Apache Kafka and to our node. The results must have
 * the same form, and errors the same names.
 *
 * `likeness.ts` masks values that always differ, such as ids and times.
 */
import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type BrokerNode, type NodeKind, startNode } from '../../harness/brokers/nodes.ts';
import { temporaryFolder } from '../../harness/programs/cache.ts';
import { runOrThrow } from '../../harness/programs/command.ts';
import { apacheClassPath } from '../../harness/programs/java.ts';
import { type AdminCall, adminCalls } from './admin-calls.ts';
import { comparable } from './likeness.ts';
import { AdminScene } from './scene.ts';

const guide = join(import.meta.dirname, '../../../docs/client/admin.md');
const JAVA_ADMIN = 'org.apache.kafka.clients.admin.Admin';
/** Methods of Java's Admin that are not operations on the cluster. */
const notOperations: ReadonlySet<string> = new Set([
  ...['close', 'create', 'metrics', 'clientInstanceId'],
  ...['registerMetricForSubscription', 'unregisterMetricFromSubscription'],
]);

/** Throws an error with all differences. */
export async function compareAdministration(): Promise<void> {
  await using apache = await start('apache');
  await using odradek = await start('odradek');
  const [theirs, ours] = await Promise.all([answersOf(apache), answersOf(odradek)]);
  const differences = adminCalls.flatMap(({ name }, place) =>
    theirs[place] === ours[place] ? [] : [`${name}: ${theirs[place]} but ${ours[place]}`],
  );
  assert.deepEqual(differences, []);
}

/**
 * Checks that the docs have a method for each operation of Java's Admin, and that each of them is
 * called here.
 */
export async function checkGuide(): Promise<void> {
  const rows = Array.from(
    readFileSync(guide, 'utf8').matchAll(/^\| `(\w+)` \| `(\w+)/gm),
    ([, java = '', ours = '']) => ({ java, ours }),
  );
  const jars = join(await apacheClassPath(), '..');
  const jar = readdirSync(jars).find((name) => /^kafka-clients-[\d.]+\.jar$/.test(name)) ?? '';
  const { stdout } = await runOrThrow('javap', ['-cp', join(jars, jar), JAVA_ADMIN]);
  const methods = new Set(Array.from(stdout.matchAll(/(\w+)\(/g), ([, name = '']) => name));
  assert.deepEqual(
    rows.map(({ java }) => java).toSorted(),
    [...methods].filter((name) => !notOperations.has(name)).toSorted(),
  );
  const called = new Set(adminCalls.map(({ name }) => name.split(':')[0]));
  assert.deepEqual(
    rows.filter(({ ours }) => !called.has(ours)),
    [],
  );
}

async function start(kind: NodeKind): Promise<BrokerNode> {
  const folder = temporaryFolder(kind);
  return startNode({
    kind,
    folder,
    properties: {
      'log.dirs': `${join(folder, 'data')},${join(folder, 'more')}`,
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'super.users': 'User:ANONYMOUS',
      'delegation.token.secret.key': 'interop',
    },
  });
}

async function answersOf(node: BrokerNode): Promise<readonly string[]> {
  await using scene = await AdminScene.open(node);
  const answers: string[] = [];
  for (const call of adminCalls) {
    answers.push(await answerTo(call, scene));
    await scene.untilApplied();
  }
  return answers;
}

async function answerTo({ run }: AdminCall, scene: AdminScene): Promise<string> {
  try {
    return comparable(await run(scene.admin, scene), scene.node.folder);
  } catch (error) {
    return comparable(error, scene.node.folder);
  }
}
