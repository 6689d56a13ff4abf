/**
 * Runs many of our nodes in one process, for tests that start hundreds of clusters, to save the
 * start time of a process for each. The nodes are the same as with `odradek storage format` and
 * `odradek start`.
 *
 * A request is a line of words with tabs between them, and is answered by one that begins with the
 * same two words and `ok`, or with what is wrong:
 *   format SETTINGS WORD…   the words that the storage tool is given
 *   start SETTINGS LOG      answered once the node serves; it reports into LOG
 *   catch-up SETTINGS       answered once the node has applied the metadata that its cluster has now
 *   stop SETTINGS           answered once the node has stopped, in order
 * `ended SETTINGS WHY` comes unasked, of a node that could not go on. The end of the input ends all.
 */
import { appendFileSync, readFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { createInterface } from 'node:readline';
import { type Broker, gatherSettings, runStorageTool, startNode } from '@odradek/broker';
import { nodeWorld } from '@odradek/world/node';
import { until } from '@odradek/world/testing';

interface HostedNode {
  readonly starting: Promise<Broker>;
  readonly unwanted: AbortController;
  started?: Broker;
}

const nodes = new Map<string, HostedNode>();

for await (const line of createInterface({ input: process.stdin })) {
  const [verb = '', settings = '', ...words] = line.split('\t');
  const answer = (text: string): void => say(verb, settings, text);
  perform(verb, settings, words).then(
    () => answer('ok'),
    (error: unknown) => answer(messageOf(error)),
  );
}
// The parent process has ended.
process.exit(0);

async function perform(verb: string, settings: string, words: readonly string[]): Promise<void> {
  if (verb === 'format') format(words);
  else if (verb === 'start') await start(settings, words[0] ?? '');
  else if (verb === 'catch-up') await catchUp(settings);
  else if (verb === 'stop') await stop(settings);
  else throw new Error(`cannot ${verb}`);
}

function format(words: readonly string[]): void {
  const said: string[] = [];
  const output = { print: () => {}, printError: (text: string) => void said.push(text) };
  const status = runStorageTool(nodeWorld({ report: { level: 'error' } }), words, output);
  if (status !== 0) throw new Error(said.join(' '));
}

async function start(file: string, log: string): Promise<void> {
  const unwanted = new AbortController();
  const starting = startNode({
    settings: gatherSettings({ file: readFileSync(file, 'latin1') }),
    report: { level: 'info', write: (line) => appendFileSync(log, line) },
    signal: unwanted.signal,
  });
  const node: HostedNode = { starting, unwanted };
  nodes.set(file, node);
  try {
    const broker = await starting;
    node.started = broker;
    broker.onFailure = (failure) => {
      say('ended', file, failure.message);
      void stop(file);
    };
  } catch (error) {
    nodes.delete(file);
    throw error;
  }
}

/** The settings of a cluster's nodes are in one folder. A node that does not run need not catch up. */
async function catchUp(file: string): Promise<void> {
  const appliedAt = (node: string): number | undefined =>
    nodes.get(node)?.started?.insides.metadata.appliedOffset;
  const cluster = [...nodes.keys()].filter((other) => dirname(other) === dirname(file));
  const offset = Math.max(...cluster.map((node) => appliedAt(node) ?? 0));
  const isCaughtUp = (): boolean => (appliedAt(file) ?? offset) >= offset;
  await until(`the metadata is applied up to ${offset}`, isCaughtUp, { pauseMs: 5 });
}

async function stop(file: string): Promise<void> {
  const node = nodes.get(file);
  if (node === undefined) return;
  nodes.delete(file);
  node.unwanted.abort(new Error('asked to stop'));
  const broker = await node.starting.catch(() => undefined);
  await broker?.stop();
}

function say(verb: string, settings: string, text: string): void {
  process.stdout.write(`${verb}\t${settings}\t${text.replaceAll(/\s+/g, ' ')}\n`);
}

function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}
