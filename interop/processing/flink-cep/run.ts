/**
 * Random patterns over random events, here and in Flink CEP. Matches, timeouts and late events must
 * be the same, with the same timestamps.
 *
 * `node interop/processing/flink-cep/run.ts [--seed N] [--cases N]` runs it alone.
 */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { temporaryFolder } from '../../harness/programs/cache.ts';
import { runOrThrow } from '../../harness/programs/command.ts';
import { flinkProgram } from '../../harness/programs/flink.ts';
import type { Check } from '../streams-equivalence/run.ts';
import { type Case, caseOf } from './cases.ts';
import { runOurs } from './twin.ts';

export async function runFlinkCep({ seed = 1, count = 600 } = {}): Promise<readonly Check[]> {
  const sources = ['FlinkTwin.java', 'TieDetector.java'].map((file) =>
    join(import.meta.dirname, file),
  );
  const program = await flinkProgram('flink-twin', sources);
  if (!program.ok) {
    return [
      { name: 'Flink CEP', passed: false, detail: program.missing, missing: program.missing },
    ];
  }
  const cases = Array.from({ length: count }, (_, index) => caseOf(seed + index));
  const lines = await runFlink(cases, program.value);
  const outcomes = cases.map((testCase, index) => {
    // Where its skip strategy met a tie, Flink has run the case without one.
    const [skip = '', ...theirs] = lines[index]?.split('\t') ?? [];
    const compared = { ...testCase, skip };
    const difference = differenceOf(runOurs(compared).toSorted(), theirs.toSorted());
    const faults =
      difference === undefined ? [] : [`seed ${seed + index}: ${lineOf(compared)}\n${difference}`];
    return { strategy: skip.replace(/:.*/, ''), theirs, faults };
  });
  return Array.from(
    Map.groupBy(outcomes, ({ strategy }) => strategy),
    ([strategy, group]) => {
      const faults = group.flatMap((outcome) => outcome.faults);
      const results = group.flatMap(({ theirs }) => theirs);
      const countOf = (kind: string): number =>
        results.filter((line) => line.startsWith(kind)).length;
      return {
        name: `${strategy}: ${group.length} patterns, ${countOf('match')} matches, ${countOf('timeout')} timeouts`,
        passed: faults.length === 0,
        detail: [`${faults.length} differ`, ...faults.slice(0, 3)].join('\n'),
      };
    },
  );
}

async function runFlink(cases: readonly Case[], classPath: string): Promise<readonly string[]> {
  const folder = temporaryFolder('flink-cep');
  mkdirSync(folder, { recursive: true });
  const [input, output] = [join(folder, 'input'), join(folder, 'output')];
  writeFileSync(input, cases.map(lineOf).join('\n'));
  const flags = ['-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1', `-Djava.io.tmpdir=${folder}`];
  await runOrThrow('java', [...flags, '-cp', classPath, 'FlinkTwin', input, output], {
    timeoutMs: 600_000,
  });
  return readFileSync(output, 'utf8').split('\n');
}

function lineOf({ calls, skip, graceMs, events }: Case): string {
  return [calls.join(' '), skip, graceMs, events.join(' ')].join('\t');
}

function differenceOf(ours: readonly string[], theirs: readonly string[]): string | undefined {
  for (let index = 0; index < Math.max(ours.length, theirs.length); index++) {
    if (ours[index] === theirs[index]) continue;
    return `  here (of ${ours.length}): ${ours[index]}\n  Flink (of ${theirs.length}): ${theirs[index]}`;
  }
  return undefined;
}

if (import.meta.main) {
  const { values } = parseArgs({
    options: { seed: { type: 'string', default: '1' }, cases: { type: 'string', default: '600' } },
  });
  const checks = await runFlinkCep({ seed: Number(values.seed), count: Number(values.cases) });
  for (const { name, detail } of checks) console.log(`${name}: ${detail}`);
  process.exitCode = checks.every(({ passed }) => passed) ? 0 : 1;
}
