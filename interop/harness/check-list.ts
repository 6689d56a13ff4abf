/** Counts the checks of programs that also run by themselves. */
import type { CommandResult } from './programs/command.ts';
import type { Score, Suite } from './suite.ts';

interface Check {
  readonly name: string;
  readonly passed: boolean;
  readonly detail: string;
  /** What is missing on this machine, so that the check did not run. */
  readonly missing?: string;
}

export function checkListSuite(
  about: Omit<Suite, 'run'>,
  run: () => Promise<readonly Check[]>,
): Suite {
  return {
    ...about,
    async run(score) {
      for (const check of await run()) {
        if (check.missing !== undefined) score.skip(check.name, check.missing);
        else if (check.passed) score.pass(check.name);
        else score.fail(check.name, check.detail);
      }
    },
  };
}

/** The program has printed a line for each check: `ok` or `failed`, the name and a detail, with tabs between them. */
export function scoreCheckLines(score: Score, client: string, result: CommandResult): void {
  for (const line of result.stdout.split('\n')) {
    const [outcome, check = '', detail = ''] = line.split('\t');
    if (outcome === 'ok') score.pass(`${client}: ${check}`);
    else if (outcome === 'failed') score.fail(`${client}: ${check}`, detail);
  }
  if (result.status === 0) return;
  const said = result.stderr.trim().slice(-600);
  score.fail(`${client}: to the end`, `status ${result.status}: ${said}`);
}
