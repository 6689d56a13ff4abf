/**
 * The suite "lines": one client writes a text and another one reads it, for pairs of the six
 * clients. The text must be identical. Each writer has two readers, and with `--all` all six.
 *
 * 1. Each client writes the text once with each codec of its pairs.
 * 2. For each pair, the reader reads the first part in its own group, commits and leaves.
 * 3. The broker is killed with SIGKILL, and restarted.
 * 4. The reader joins its group again, and reads the rest from its committed offset.
 *
 * The codecs are distributed over the pairs so that, with `--all`, every reader reads all of them.
 * Readers with both group protocols use one for half of the writers, and the other for the rest.
 */
import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { type BrokerNode, startNode } from '../../harness/brokers/nodes.ts';
import { createTopics, servesApi } from '../../harness/brokers/topics.ts';
import { inParallel } from '../../harness/parallel.ts';
import { temporaryFolder } from '../../harness/programs/cache.ts';
import type { CommandResult } from '../../harness/programs/command.ts';
import { type Corpus, endOfLine, writeCorpus } from '../../harness/programs/corpus.ts';
import {
  type Codec,
  type ConsumeTask,
  type GroupProtocol,
  type Peer,
  peers,
} from '../../harness/programs/peers.ts';
import type { Selection } from '../../harness/selection.ts';
import type { Score, Suite, SuiteOptions } from '../../harness/suite.ts';

interface Pair {
  readonly writer: Peer;
  readonly reader: Peer;
  readonly codec: Codec;
  readonly protocol: GroupProtocol;
}

const codecs: readonly Codec[] = ['gzip', 'snappy', 'lz4', 'zstd'];
const WIDTH = 2;
/** Of each writer, without `--all`. With two, each reader uses both group protocols. */
const READER_COUNT = 2;
/** Not half, so that the boundary is usually within a batch. */
const FIRST_PART = 0.37;

export const lines: Suite = {
  name: 'lines',
  proves: 'six clients transfer a text of 100,000 lines to each other, even across kill -9',
  inputs: ['packages/broker', 'interop/peers'],
  ciParts: [],
  hasLongRun: true,
  run: runLines,
};

async function runLines(score: Score, options: SuiteOptions): Promise<void> {
  const ready = await readyPeers(score, options.only);
  const folder = temporaryFolder('lines');
  const corpus = writeCorpus(join(folder, 'text'));
  score.say(`text: ${corpus.lineCount} lines, ${corpus.text.length} bytes`);
  await using node = await startNode({ kind: options.target });

  const newGroups = await servesApi(node.bootstrap, 'ConsumerGroupHeartbeat');
  // Each pair still runs with what the broker supports, and a missing feature is reported once.
  if (!newGroups) score.fail('groups of KIP-848', 'the broker does not serve them');
  const readersOf = (place: number): readonly Peer[] =>
    options.all || ready.length <= READER_COUNT
      ? ready
      : [...ready, ...ready].slice(place + 1, place + 1 + READER_COUNT);
  const pairs = ready.flatMap((writer, place) =>
    readersOf(place).map((reader) =>
      pairOf(writer, reader, newGroups ? reader.protocols : ['classic']),
    ),
  );
  const written = await writeAll(score, { node, corpus, pairs });
  const readable = pairs.filter((pair) => written.has(topicOf(pair)));
  const count = Math.floor(corpus.lineCount * FIRST_PART);
  const failed = new Set<Pair>();
  const readPart = async (part: 1 | 2): Promise<void> => {
    await inParallel(readable, WIDTH, async (pair) => {
      if (failed.has(pair)) return;
      const task = taskOf(pair, { node, folder, part });
      const partCount = part === 1 ? count : corpus.lineCount - count;
      const problem = problemOf(await pair.reader.consume({ ...task, count: partCount }));
      const split = endOfLine(corpus.text, count);
      const expected = part === 1 ? corpus.text.subarray(0, split) : corpus.text.subarray(split);
      const wrong = problem ?? differenceFrom(expected, task.out);
      rmSync(task.out, { force: true });
      if (wrong !== undefined) {
        failed.add(pair);
        score.fail(nameOf(pair), `${part === 1 ? 'first part' : 'after kill -9'}: ${wrong}`);
      } else if (part === 2) score.pass(nameOf(pair));
    });
  };
  await readPart(1);
  await node.kill9();
  await node.restart();
  score.say('broker killed with SIGKILL and started again');
  await readPart(2);
}

/** The clients that can run on this machine, or those of them that the command line names. */
async function readyPeers(score: Score, only: Selection): Promise<readonly Peer[]> {
  const ready: Peer[] = [];
  for (const peer of peers) {
    if (!only.has(peer.name)) continue;
    const found = await peer.prepare();
    if (found.ok) ready.push(peer);
    else score.skip(`lines with ${peer.name}`, found.missing);
  }
  return ready;
}

async function writeAll(
  score: Score,
  of: { readonly node: BrokerNode; readonly corpus: Corpus; readonly pairs: readonly Pair[] },
): Promise<ReadonlySet<string>> {
  const writes = new Map(of.pairs.map((pair) => [topicOf(pair), pair]));
  await createTopics(of.node.bootstrap, [...writes.keys()]);
  const written = new Set<string>();
  await inParallel([...writes.values()], WIDTH, async ({ writer, codec }) => {
    const topic = topicOf({ writer, codec });
    const task = { bootstrap: of.node.bootstrap, topic, codec, file: of.corpus.file };
    const problem = problemOf(await writer.produce(task));
    const name = `${writer.name} writes ${codec}`;
    if (problem !== undefined) score.fail(name, problem);
    else written.add(topic);
  });
  score.say(`${written.size} of ${writes.size} topics written`);
  return written;
}

function pairOf(writer: Peer, reader: Peer, protocols: readonly GroupProtocol[]): Pair {
  const [w, r] = [peers.indexOf(writer), peers.indexOf(reader)];
  return {
    writer,
    reader,
    codec: codecs[(w + r) % codecs.length] ?? 'gzip',
    protocol: protocols[w % protocols.length] ?? 'classic',
  };
}

function topicOf({ writer, codec }: Pick<Pair, 'writer' | 'codec'>): string {
  return `${writer.name}-${codec}`;
}

function nameOf({ writer, reader, codec, protocol }: Pair): string {
  return `${writer.name} → ${reader.name} (${codec}, ${protocol} group)`;
}

function taskOf(
  pair: Pair,
  at: { readonly node: BrokerNode; readonly folder: string; readonly part: number },
): Omit<ConsumeTask, 'count'> {
  const topic = topicOf(pair);
  const group = `${pair.reader.name}-reads-${topic}`;
  const out = join(at.folder, `${group}.${at.part}`);
  return { bootstrap: at.node.bootstrap, topic, group, protocol: pair.protocol, out };
}

function problemOf(result: CommandResult): string | undefined {
  if (result.status === 0) return undefined;
  return `status ${result.status}: ${(result.stderr + result.stdout).trim().slice(-600)}`;
}

/** Describes the first difference; undefined if there is none. */
function differenceFrom(expected: Buffer, file: string): string | undefined {
  const actual = readFileSync(file);
  if (actual.equals(expected)) return undefined;
  let at = 0;
  while (at < actual.length && actual[at] === expected[at]) at++;
  const shown = (text: Buffer): string => JSON.stringify(text.toString('utf8', at, at + 60));
  return (
    `${actual.length} bytes instead of ${expected.length}, different from byte ${at} on: ` +
    `${shown(actual)} instead of ${shown(expected)}`
  );
}
