/**
 * Compares the metadata log with Apache Kafka: its dump tool reads ours correctly; we can load and
 * continue the log of an Apache node; an Apache node can start with ours; and the two storage tools
 * have the same output.
 *
 * Can be run alone with `node interop/formats/metadata-log/run.ts`.
 */

import { cpSync, existsSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { runStorageTool } from '@odradek/broker/testing/metadata';
import { nodeWorld } from '@odradek/world/node';
import { eventually } from '@odradek/world/testing';
import { startNode } from '../../harness/brokers/nodes.ts';
import { temporaryFolder } from '../../harness/programs/cache.ts';
import { runJava } from '../../harness/programs/java.ts';
import { propertiesText, singleNodeProperties } from '../../harness/programs/properties.ts';
import { java } from '../../harness/programs/toolchains.ts';
import { compareDump } from './dump.ts';
import { OurNode } from './our-node.ts';
import { compareStorageTools } from './storage.ts';

interface Check {
  readonly name: string;
  readonly passed: boolean;
  readonly detail: string;
  /** What is missing on this machine, if the check could not run. */
  readonly missing?: string;
}

export async function runMetadataLog(): Promise<Check[]> {
  const jars = await java();
  if (!jars.ok) return [{ name: 'metadata log', passed: true, detail: '', missing: jars.missing }];
  const tools = await compareStorageTools(jars.value);
  const ours = await writeOurs();
  const checks = [
    check('storage tools say the same', `${tools.count} commands`, tools.differences),
    await dumpsOurs(ours),
    await apacheStartsOnOurs(ours),
    await startsApachesFormat(),
  ];
  checks.push(...(await continuesApaches()));
  return checks;
}

interface Written {
  readonly folder: string;
  readonly dataDirectory: string;
  /** The number of partitions by topic name. */
  readonly topics: ReadonlyMap<string, number>;
}

/**
 * Formats a directory with our tool, and starts a node several times, with a kill and snapshots.
 */
async function writeOurs(): Promise<Written> {
  const folder = temporaryFolder('metadata-log');
  mkdirSync(folder, { recursive: true });
  const dataDirectory = join(folder, 'data');
  const file = join(folder, 'server.properties');
  const place = { port: 29_092, controllerPort: 29_093, dataDirectory };
  writeFileSync(file, propertiesText(singleNodeProperties(place, {})));
  const args = ['format', '--standalone', '-t', 'M2Ax3lWqSQe0tpGLlOdXtA', '-c', file];
  args.push('-S', 'SCRAM-SHA-256=[name=alice,password=secret]');
  const status = runStorageTool(nodeWorld(), args, { print: () => undefined, printError: fail });
  if (status !== 0) throw new Error(`formatting ended with status ${status}`);

  const first = await OurNode.start(file);
  await first.createTopic('kept', 3, { 'retention.ms': '1000', 'cleanup.policy': 'compact' });
  await first.createTopic('gone', 2);
  const id = first.metadata.state.topics.get('gone')?.id ?? '';
  await first.metadata.submit({ type: 'deleteTopics', topicIds: [id] });
  await first.metadata.producerIds.next();
  await first.stop();

  const second = await OurNode.start(file);
  await grow(second, 'kept', 5);
  await second.metadata.submit({
    type: 'alterConfigs',
    resources: [
      { resourceType: 4, resourceName: '', entries: [{ name: 'log.cleaner.threads', value: '2' }] },
      { resourceType: 2, resourceName: 'kept', entries: [{ name: 'retention.ms', value: null }] },
    ],
    validateOnly: false,
  });
  await second.kill();

  // Frequent snapshots, so that the last one is near the end of the log.
  const often = { 'metadata.log.max.record.bytes.between.snapshots': '1000' };
  const third = await OurNode.start(file, often);
  for (let i = 0; i < 40; i += 1) await third.createTopic(`many.${i}`, 1 + (i % 3));
  await third.stop();
  const fourth = await OurNode.start(file);
  const topics = new Map(
    [...fourth.metadata.state.topics].map(([name, { partitions }]) => [name, partitions.length]),
  );
  await fourth.stop();
  if (topics.size !== 41 || topics.get('kept') !== 5) throw new Error('the state was not loaded');
  return { folder, dataDirectory, topics };
}

async function grow(node: OurNode, name: string, count: number): Promise<void> {
  const topics = [{ name, count, assignments: null }];
  const reply = await node.metadata.submit({
    type: 'createPartitions',
    topics,
    validateOnly: false,
  });
  const [result] = reply.topics;
  if (result?.errorCode !== 0) throw new Error(`${name}: ${result?.errorMessage}`);
}

async function dumpsOurs({ dataDirectory }: Written): Promise<Check> {
  const files = metadataFiles(dataDirectory);
  const differences: string[] = [];
  let count = 0;
  for (const file of files) {
    const result = await compareDump(file);
    count += result.recordCount;
    differences.push(...result.differences);
  }
  const detail = `${count} records in ${files.length} files`;
  return check('Apache’s dump tool reads our metadata log', detail, differences);
}

async function apacheStartsOnOurs({ dataDirectory, topics }: Written): Promise<Check> {
  const folder = temporaryFolder('apache-on-ours');
  mkdirSync(folder, { recursive: true });
  cpSync(dataDirectory, join(folder, 'data'), { recursive: true });
  const apache = await startNode({ kind: 'apache', folder });
  try {
    const described = await describeTopics(apache.bootstrap);
    const differences = differencesOf(topics, described);
    return check('Apache starts on our directory', `${described.size} topics`, differences);
  } finally {
    await apache.stop();
  }
}

/** Apache's tool puts the first records into the first snapshot. They must reach the log, and only once. */
async function startsApachesFormat(): Promise<Check> {
  const differences: string[] = [];
  const staticVoters = { 'controller.quorum.voters': '1@127.0.0.1:29093' };
  for (const [quorum, flags, settings] of [
    ['dynamic', ['--standalone'], {}],
    ['static', [], staticVoters],
  ] as const) {
    const folder = temporaryFolder('apache-format');
    const file = join(folder, 'server.properties');
    const place = { port: 29_092, controllerPort: 29_093, dataDirectory: join(folder, 'data') };
    writeFileSync(file, propertiesText(singleNodeProperties(place, settings)));
    const args = ['format', ...flags, '-t', 'M2Ax3lWqSQe0tpGLlOdXtA', '-c', file, '-r', '4.1'];
    args.push('-S', 'SCRAM-SHA-256=[name=alice,password=secret]');
    const { status, stderr } = await runJava('kafka.tools.StorageTool', args);
    if (status !== 0) throw new Error(`formatting ended with status ${status}: ${stderr}`);
    await (await OurNode.start(file)).stop();
    // Other nodes get the log, and never that snapshot.
    const log = join(place.dataDirectory, '__cluster_metadata-0', `${'0'.repeat(20)}.log`);
    const dump = await runJava('org.apache.kafka.tools.DumpLogSegments', [
      '--cluster-metadata-decoder',
      '--files',
      log,
    ]);
    for (const text of ['"metadata.version","featureLevel":27', '"name":"alice"']) {
      const count = dump.stdout.split(text).length - 1;
      if (count !== 1) differences.push(`${quorum} quorum: the log has ${text} ${count} times`);
    }
  }
  return check('we start a cluster that Apache’s tool has formatted', '2 quorums', differences);
}

/** An Apache node writes, ours continues, and Apache's continues again. */
async function continuesApaches(): Promise<Check[]> {
  const apache = await startNode({ kind: 'apache' });
  for (const [name, partitions] of [
    ['plain', 1],
    ['wide.topic', 7],
  ] as const) {
    await topicTool(apache.bootstrap, ['--create', '--topic', name, '--partitions', partitions]);
  }
  await topicTool(apache.bootstrap, ['--create', '--topic', 'gone']);
  await whenThereAre(apache.bootstrap, ['gone', 'plain', 'wide.topic']);
  await topicTool(apache.bootstrap, ['--delete', '--topic', 'gone']);
  const before = await whenThereAre(apache.bootstrap, ['plain', 'wide.topic']);
  await apache.stop();

  const file = join(apache.folder, 'server.properties');
  const ours = await OurNode.start(file);
  const loaded = new Map(
    [...ours.metadata.state.topics].map(([name, { partitions }]) => [name, partitions.length]),
  );
  await ours.createTopic('added.by.us', 2);
  await ours.stop();
  const differences: string[] = [];
  let count = 0;
  for (const path of metadataFiles(apache.dataDirectory)) {
    const result = await compareDump(path);
    count += result.recordCount;
    differences.push(...result.differences);
  }
  await apache.start();
  const after = await describeTopics(apache.bootstrap);
  await apache.stop();
  const wanted = new Map([...before, ['added.by.us', 2] as const]);
  return [
    check('we load what Apache wrote', `${before.size} topics`, differencesOf(before, loaded)),
    check('Apache’s dump tool reads what we added', `${count} records`, differences),
    check('Apache goes on after us', `${after.size} topics`, differencesOf(wanted, after)),
  ];
}

function metadataFiles(dataDirectory: string): string[] {
  const log = join(dataDirectory, '__cluster_metadata-0');
  const names = readdirSync(log).filter((name) => /\.(log|checkpoint)$/.test(name));
  const bootstrap = join(dataDirectory, 'bootstrap.checkpoint');
  return [...names.map((name) => join(log, name)), ...(existsSync(bootstrap) ? [bootstrap] : [])];
}

async function topicTool(bootstrap: string, args: readonly (string | number)[]): Promise<string> {
  const all = ['--bootstrap-server', bootstrap, ...args.map(String)];
  const { status, stdout, stderr } = await runJava('org.apache.kafka.tools.TopicCommand', all);
  if (status !== 0) throw new Error(`kafka-topics ${args.join(' ')}: ${stderr.slice(-500)}`);
  return stdout;
}

/** Apache's broker applies topic changes shortly after the controller. */
function whenThereAre(bootstrap: string, names: readonly string[]): Promise<Map<string, number>> {
  return eventually(async () => {
    const topics = await describeTopics(bootstrap);
    const found = [...topics.keys()].sort().join(' ');
    if (found !== names.join(' ')) throw new Error(`topics ${found}, not ${names.join(' ')}`);
    return topics;
  });
}

/** The topics with their number of partitions. Partitions without a leader are not counted. */
async function describeTopics(bootstrap: string): Promise<Map<string, number>> {
  const topics = new Map<string, number>();
  for (const line of (await topicTool(bootstrap, ['--describe'])).split('\n')) {
    const match = /^\tTopic: (\S+)\tPartition: \d+\tLeader: \d+/.exec(line);
    if (match?.[1] !== undefined) topics.set(match[1], (topics.get(match[1]) ?? 0) + 1);
  }
  return topics;
}

function differencesOf(
  wanted: ReadonlyMap<string, number>,
  found: ReadonlyMap<string, number>,
): string[] {
  const differences: string[] = [];
  for (const name of new Set([...wanted.keys(), ...found.keys()])) {
    if (wanted.get(name) === found.get(name)) continue;
    differences.push(`${name}: ${wanted.get(name) ?? 0} partitions, found ${found.get(name) ?? 0}`);
  }
  return differences;
}

function check(name: string, detail: string, differences: readonly string[]): Check {
  const passed = differences.length === 0;
  return { name, passed, detail: passed ? detail : differences.slice(0, 20).join('; ') };
}

function fail(line: string): void {
  throw new Error(line);
}

if (import.meta.main) {
  for (const { name, passed, detail, missing } of await runMetadataLog()) {
    const word = missing === undefined ? (passed ? 'ok     ' : 'FAILED ') : 'not run';
    console.log(`${word} ${name}: ${missing ?? detail}`);
    if (!passed) process.exitCode = 1;
  }
}
