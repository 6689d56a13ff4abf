/**
 * The suite "admin-tools": runs the same commands of Apache Kafka's tools with our broker and with
 * Apache Kafka, which must have the same output and exit status. It also compares some of our own
 * scripts with these tools, and runs `odradek apply` against Apache Kafka. `--only tools`,
 * `scripts`, `topology` or `apply` selects.
 *
 * Only values that always differ are replaced: addresses, ids, times, sizes on disk.
 */

import { type BrokerNode, type NodeKind, startNode } from '../../harness/brokers/nodes.ts';
import { singleNodeProperties } from '../../harness/programs/properties.ts';
import { java } from '../../harness/programs/toolchains.ts';
import { answersOfApache } from '../../harness/recorded.ts';
import type { Score, Suite, SuiteOptions } from '../../harness/suite.ts';
import type { ToolCommand } from '../../harness/tool-command.ts';
import { outputDifference, runTools } from '../../harness/tool-runner.ts';
import { checkApply } from './apply.ts';
import { runScripts, withoutErrors } from './our-scripts.ts';
import { scriptCommands, scriptFiles } from './script-commands.ts';
import { toolCommands, toolFiles } from './tool-commands.ts';
import { checkTopology } from './topology.ts';

export const adminTools: Suite = {
  name: 'admin-tools',
  proves: 'Apache Kafka’s command line tools print the same for our broker and Apache Kafka',
  inputs: [
    'packages/broker',
    'packages/operations',
    'packages/cli/src/kafka',
    'packages/cli/src/apply',
  ],
  ciParts: ['tools'],
  run: runAdminTools,
};

async function runAdminTools(score: Score, options: SuiteOptions): Promise<void> {
  const tools = await java();
  if (!tools.ok) return score.skip('admin-tools', tools.missing);
  if (options.only.has('tools')) await compareTools(score, options, 'tools');
  if (options.only.has('scripts')) await compareScripts(score, options);
  if (options.only.has('topology')) await checkTopology(score, options);
  if (options.only.has('apply')) await checkApply(score);
}

/** Returns the outputs with Apache Kafka. */
async function compareTools(
  score: Score,
  options: SuiteOptions,
  part: 'tools' | 'scripts',
): Promise<readonly string[]> {
  const commands = part === 'tools' ? toolCommands : scriptCommands;
  const [expected, actual] = await Promise.all([
    answersOfApache(options, {
      name: `admin-${part}`,
      cases: [commands, files, runTools, normalised, singleNodeProperties],
      ask: () => outputs('apache', commands),
    }),
    outputs(options.target, commands),
  ]);
  const times = new Map<string, number>();
  for (const [number, command] of commands.entries()) {
    const plain = `${command.tool} ${command.args}`.trim();
    const time = (times.get(plain) ?? 0) + 1;
    times.set(plain, time);
    const name = time === 1 ? plain : `${plain} (time ${time})`;
    compare(score, name, expected[number] ?? '', actual[number] ?? '');
  }
  return expected;
}

async function compareScripts(score: Score, options: SuiteOptions): Promise<void> {
  const expected = await compareTools(score, options, 'scripts');
  const own = await ownOutputs(options.target);
  for (const [number, { tool, args }] of scriptCommands.entries()) {
    const text = withoutErrors(expected[number] ?? '');
    compare(score, `our script: ${tool} ${args}`, text, own[number] ?? '');
  }
}

const files = { ...toolFiles, ...scriptFiles };

/** Apache Kafka shows a share group's start offset from before its last acknowledgement, and Odradek the present one. */
function withoutFinishedStart(text: string): string {
  return text.replace(/(?<=START-OFFSET +LAG\n\S+ +\S+ +\d+ +)\d+ +(?=0\n)/g, 'START ');
}

function compare(score: Score, name: string, expected: string, actual: string): void {
  const difference = outputDifference(withoutFinishedStart(expected), withoutFinishedStart(actual));
  if (difference === undefined) score.pass(name);
  else score.fail(name, `\n${difference}`);
}

async function ownOutputs(kind: NodeKind): Promise<readonly string[]> {
  await using node = await startNode({ kind });
  return (await runScripts({ node, commands: scriptCommands, files })).map((text) =>
    normalised(text, node),
  );
}

async function outputs(
  kind: NodeKind,
  commands: readonly ToolCommand[],
): Promise<readonly string[]> {
  // Long producer ids would widen the columns.
  const properties = kind === 'odradek' ? { 'producer.id.from.clock': 'false' } : {};
  await using node = await startNode({ kind, properties });
  const texts = await runTools({ node, commands, files });
  return texts.map((text) => normalised(text, node));
}

/** Matches the port, but not the same digits within a longer number. */
function alone(port: number): RegExp {
  return new RegExp(`(?<!\\d)${port}(?!\\d)`, 'g');
}

/** Replaces all values that differ between clusters. */
function normalised(text: string, node: BrokerNode): string {
  return (
    text
      .replaceAll(node.dataDirectory, 'DATA')
      .replaceAll(node.folder, 'NODE')
      .replaceAll(alone(node.port), 'PORT')
      .replaceAll(alone(node.controllerPort), 'CONTROLLER-PORT')
      .replace(/^ +producer\.id\.from\.clock=.*\n/gm, '')
      // Two defaults differ on purpose.
      .replace(/(broker\.heartbeat\.interval\.ms|socket\.listen\.backlog\.size)=\d+/g, '$1=OWN')
      // The partition for the state of a share group depends on the topic's id. Two-digit numbers
      // must not be confused with ids below.
      .replace(/("partition":"__share_group_state)-\d+(","size":)\d+/g, '$1-NUMBER$2SOME')
      .replace(/\b[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}\b/g, 'UUID')
      // Kafka's ids are 22 characters of Base64. Names with only one kind of letters are excluded.
      .replace(/(?<![\w-])(?=[\w-]*[a-z])(?=[\w-]*[A-Z0-9])[\w-]{22}(?![\w-])/g, 'UUID')
      .replace(/\b1[6-9]\d{11}\b/g, 'TIME')
      .replace(/\b\d{4}-\d\d-\d\d[T ][\d:.]+Z?/g, 'TIME')
      // The throughput and duration.
      .replace(/(TIME, TIME, [\d.]+, )[\d.]+, [\d.]+, (\d+), \d+/g, '$1RATE, RATE, $2, SOME')
      .replace(/^(\d+ records sent), .*/gm, '$1, RATES')
      // The acknowledged offsets are a set without an order.
      .replace(/(?<="offsets":\[)[\d,]+/g, (offsets) => offsets.split(',').sort().join(','))
      .replace(/"size":[1-9]\d*/g, '"size":SOME')
      // The end of the metadata log.
      .replace(/(Epoch: |HighWatermark: +|LagTimeMs: +)\d+/g, '$1NUMBER')
      .replace(/^(\d+ +\tUUID\t)\d+ *\t/gm, '$1NUMBER\t')
      // Producer ids depend on the order of requests.
      .replace(/^\d+ +(?=\t\d+ +\t-?\d+ +\t-?\d+ +\tTIME)/gm, 'PRODUCER ')
      // A tool's list of its options does not depend on the broker.
      .replace(/^Option +Description *\n[^]*?(?=\n\[sta)/m, 'OPTIONS')
  );
}
