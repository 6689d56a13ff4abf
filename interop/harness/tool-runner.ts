/** Runs Apache Kafka's command line tools, and collects their output. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { BrokerNode } from './brokers/nodes.ts';
import { temporaryFolder } from './programs/cache.ts';
import { type CommandResult, run } from './programs/command.ts';
import { javaArguments, runJava } from './programs/java.ts';
import { type ToolCommand, toolClasses } from './tool-command.ts';

const TOOL_TIMEOUT_MS = 90_000;

export interface ToolsTask {
  readonly node: BrokerNode;
  readonly commands: readonly ToolCommand[];
  /** Files that commands refer to as `%f/…`. In them, `%b` is the broker's address. */
  readonly files?: Readonly<Record<string, string>>;
}

type Launch = (
  tool: ToolCommand['tool'],
  args: readonly string[],
  stdinFile: string,
) => Promise<CommandResult>;

const inJava: Launch = async (tool, args, stdinFile) => {
  const options = { stdinFile, timeoutMs: TOOL_TIMEOUT_MS };
  // These print their last event from a shutdown hook, which needs a JVM of their own.
  if (tool.startsWith('verifiable-'))
    return run('java', await javaArguments(toolClasses[tool], args), options);
  return runJava(toolClasses[tool], args, { ...options, logs: 'nothing' });
};

/** The output and exit status of each command, as one text. */
export async function runTools(task: ToolsTask, launch = inJava): Promise<readonly string[]> {
  const folder = temporaryFolder('tools');
  for (const [name, text] of Object.entries(task.files ?? {})) {
    writeFileSync(join(folder, name), text.replaceAll('%b', task.node.bootstrap));
  }
  const stdinFile = join(folder, 'input');
  const texts: string[] = [];
  for (const command of task.commands) {
    writeFileSync(stdinFile, command.stdin ?? '');
    const args = argumentsOf(command, task.node, folder);
    const { stdout, stderr, status } = await launch(command.tool, args, stdinFile);
    const text = `${stdout}\n[standard error]\n${stderr}\n[status ${status}]`;
    texts.push(text.replaceAll(folder, 'FILES').replace(/^\s+(at .*|\.{3} \d+ more)\n/gm, ''));
  }
  return texts;
}

function argumentsOf(command: ToolCommand, node: BrokerNode, folder: string): readonly string[] {
  const words = command.args.replaceAll('%f', folder).split(' ');
  const args = words.filter((word) => word !== '');
  // It reads the address from the worker's file.
  if (command.tool === 'connect-internal-topics') return args;
  const bootstrap = ['--bootstrap-server', node.bootstrap];
  // The cluster tool requires its subcommand first.
  return command.tool === 'cluster' ? [...args, ...bootstrap] : [...bootstrap, ...args];
}

/**
 * The differences between two outputs in the form of a patch, ignoring the order of lines;
 * undefined if there are none.
 */
export function outputDifference(expected: string, actual: string): string | undefined {
  const [want, have] = [sortedLines(expected), sortedLines(actual)];
  if (want.join('\n') === have.join('\n')) return undefined;
  const missing = without(want, have).map((line) => `    - ${line}`);
  const extra = without(have, want).map((line) => `    + ${line}`);
  return [...missing, ...extra]
    .slice(0, 24)
    .map((line) => line.slice(0, 300))
    .join('\n');
}

/** The lines without those in `others`, each of which removes one equal line. */
function without(lines: readonly string[], others: readonly string[]): readonly string[] {
  const taken = new Map<string, number>();
  for (const line of others) taken.set(line, (taken.get(line) ?? 0) + 1);
  return lines.filter((line) => {
    const count = taken.get(line) ?? 0;
    taken.set(line, count - 1);
    return count <= 0;
  });
}

/** Sorts lines, and the lists of configs and replicas within them. */
function sortedLines(text: string): readonly string[] {
  return (
    text
      .replace(/(?<=Configs: ).*$/gm, (configs) => configs.split(',').sort().join(','))
      // Splits the log directories' long line of JSON into one line for each partition.
      .replaceAll('},{', '}\n{')
      .replaceAll('[{', '[\n{')
      .replaceAll('}]', '}\n]')
      .split('\n')
      .sort()
  );
}
