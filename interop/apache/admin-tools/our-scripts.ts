/** Runs our own scripts in `bin/`, which have the names of Apache Kafka's. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { BrokerNode } from '../../harness/brokers/nodes.ts';
import { temporaryFolder } from '../../harness/programs/cache.ts';
import { run } from '../../harness/programs/command.ts';
import type { ToolCommand } from '../../harness/tool-command.ts';

const bin = join(import.meta.dirname, '../../../bin');

/** The output and exit status of each, in the form of `withoutErrors`. */
export async function runScripts(
  node: BrokerNode,
  commands: readonly ToolCommand[],
): Promise<readonly string[]> {
  const stdinFile = join(temporaryFolder('scripts'), 'input');
  const texts: string[] = [];
  for (const { tool, args, stdin = '' } of commands) {
    writeFileSync(stdinFile, stdin);
    const all = ['--bootstrap-server', node.bootstrap, ...args.split(' ')];
    const result = await run(join(bin, `kafka-${tool}.sh`), all, { stdinFile });
    texts.push(`${result.stdout}\n[status ${result.status}]`);
  }
  return texts;
}

/** Removes errors and help from the text of `runTools`, because ours have other words. */
export function withoutErrors(text: string): string {
  return text.replace(/\n\[standard error\]\n[^]*(?=\n\[status \d+\]$)/, '');
}
