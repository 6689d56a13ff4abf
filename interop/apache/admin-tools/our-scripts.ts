/** Runs our own scripts in `bin/`, which have the names of Apache Kafka's. */
import { join } from 'node:path';
import { run } from '../../harness/programs/command.ts';
import { runTools, type ToolsTask } from '../../harness/tool-runner.ts';

const bin = join(import.meta.dirname, '../../../bin');

/** The output and exit status of each, in the form of `withoutErrors`. */
export async function runScripts(task: ToolsTask): Promise<readonly string[]> {
  const texts = await runTools(task, (tool, args, stdinFile) => {
    const script = tool.startsWith('connect-') ? tool : `kafka-${tool}`;
    return run(join(bin, `${script}.sh`), args, { stdinFile });
  });
  return texts.map(withoutErrors);
}

/** Removes errors and help from the text of `runTools`, because ours have other words. */
export function withoutErrors(text: string): string {
  return text.replace(/\n\[standard error\]\n[^]*(?=\n\[status \d+\]$)/, '');
}
