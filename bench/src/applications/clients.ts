/** Builds the load programs of the section "applications". */
import { join } from 'node:path';
import { goProgram } from '@odradek/interop';
import type { BenchRun } from '../measuring/bench-run.ts';
import { javaArguments } from '../measuring/java-program.ts';
import type { ClientName } from './loads.ts';

/** The second compiler would take a core from the brokers for longer than a load runs. */
const JAVA_FLAGS = ['-Xmx2G', '-XX:TieredStopAtLevel=1'];

/** Undefined if a tool is missing, which is recorded as skipped. */
export async function clientCommand(
  run: BenchRun,
  client: ClientName,
): Promise<readonly string[] | undefined> {
  const skips = `applications with ${client}`;
  if (client === 'java') {
    const args = await javaArguments(run, 'ApplicationLoad', { skips, flags: JAVA_FLAGS });
    return args && ['java', ...args];
  }
  const program = await goProgram(
    join(import.meta.dirname, '../../application-load'),
    `./${client}`,
  );
  if (!program.ok) run.skip(skips, program.missing);
  return program.ok ? [program.value] : undefined;
}
