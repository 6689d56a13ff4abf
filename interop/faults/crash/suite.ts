/**
 * The suite "crash": kills the broker with SIGKILL while a client sends. The client must continue
 * after the restart, and finally each line exists once and in order.
 *
 * The size of the partition's files determines the time of the kill, so that it happens while the
 * client sends.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { killAtSizes } from '../../harness/brokers/kills.ts';
import { type BrokerNode, startNode } from '../../harness/brokers/nodes.ts';
import { createTopics, endOffset } from '../../harness/brokers/topics.ts';
import { temporaryFolder } from '../../harness/programs/cache.ts';
import { type Corpus, writeCorpus } from '../../harness/programs/corpus.ts';
import { kafkajsEntry, type Peer, peers } from '../../harness/programs/peers.ts';
import type { Score, Suite, SuiteOptions } from '../../harness/suite.ts';

interface Setting {
  readonly node: BrokerNode;
  readonly file: string;
  readonly text: Buffer;
  readonly lineCount: number;
  readonly reader: Peer;
}

/** Several copies of the text, so that fast clients do not finish too early. */
const COPIES = 3;
const BYTES_BEFORE_KILL = 1_000_000;

export const crash: Suite = {
  name: 'crash',
  proves: 'no record is lost or duplicated if the broker is killed while clients send',
  inputs: ['packages/broker', 'interop/peers'],
  ciParts: ['franz-go,confluent-kafka'],
  hasLongRun: true,
  run: runCrash,
};

async function runCrash(score: Score, options: SuiteOptions): Promise<void> {
  const folder = temporaryFolder('crash');
  const corpus = writeCorpus(join(folder, 'once'));
  const ready: Peer[] = [];
  for (const peer of [...peers, kafkajsEntry]) {
    if (!options.only.has(peer.name)) continue;
    // It takes half of the time of all clients together.
    if (peer.name === 'kafka-python' && options.only.isEmpty && !options.all) continue;
    const found = await peer.prepare();
    if (found.ok) ready.push(peer);
    else score.skip(`crash with ${peer.name}`, found.missing);
  }
  const reader = ready.find(({ name }) => name === 'confluent-kafka') ?? ready[0];
  if (reader === undefined) return;
  await using node = await startNode({ kind: options.target });
  const setting = { node, reader, ...repeated(corpus, join(folder, 'text')) };
  for (const writer of ready) {
    await score.check(`${writer.name} sends across kill -9`, () => sendAcross(writer, setting));
  }
}

async function sendAcross(writer: Peer, setting: Setting): Promise<void> {
  const { node, file, text } = setting;
  const topic = `crash-${writer.name}`;
  await createTopics(node.bootstrap, [topic]);
  let done = false;
  const sending = writer
    .produce({ bootstrap: node.bootstrap, topic, codec: 'none', file })
    .finally(() => {
      done = true;
    });
  await killAtSizes(node, topic, { sizes: [BYTES_BEFORE_KILL], isDone: () => done });
  const { status, stderr } = await sending;
  if (status !== 0) throw new Error(`status ${status}: ${stderr.trim().slice(-500)}`);
  const end = await endOffset(node.bootstrap, topic);
  if (end !== setting.lineCount) throw new Error(`${end} records, not ${setting.lineCount}`);
  const read = await readAll(topic, setting);
  if (!read.equals(text)) throw new Error(differenceOf(read, text));
}

async function readAll(topic: string, setting: Setting): Promise<Buffer> {
  const { node, reader, lineCount } = setting;
  const out = join(node.folder, `${topic}.read`);
  const task = { bootstrap: node.bootstrap, topic, group: topic, out };
  const result = await reader.consume({ ...task, protocol: 'classic', count: lineCount });
  if (result.status !== 0) throw new Error(`reading: ${result.stderr.trim().slice(-300)}`);
  return readFileSync(out);
}

function repeated(corpus: Corpus, file: string): Pick<Setting, 'file' | 'text' | 'lineCount'> {
  const text = Buffer.concat(Array.from({ length: COPIES }, () => corpus.text));
  writeFileSync(file, text);
  return { file, text, lineCount: corpus.lineCount * COPIES };
}

function differenceOf(actual: Buffer, expected: Buffer): string {
  let at = 0;
  while (at < actual.length && actual[at] === expected[at]) at++;
  const line = actual.subarray(0, at).toString('latin1').split('\n').length;
  const again = expected.indexOf(actual.subarray(at, at + 200)) < at ? 'repeated' : 'missing';
  return `lines are ${again} from line ${line} on`;
}
