/**
 * Mutation testing: makes small changes to the rules that decide about data, one at a time, and fails
 * if no test notices. Mutants exist only in the memory of the worker processes, so code that a test
 * runs in another process or thread is not mutated.
 */
import { readFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { parseArgs } from 'node:util';
import { root } from '../run.ts';
import { areaNames, areasFolder, loadArea, sourcesOf } from './area.ts';
import { type Equivalents, report } from './report.ts';
import { type Choice, isChosen, runArea } from './run-area.ts';

const USAGE = `usage: node scripts/mutation/main.ts [AREA…] [OPTION…]
  AREA          ${areaNames().join(', ')}; all by default
  --file PART   mutate only sources with PART in their path
  --tests PART  run only test files with PART in their path
  --survivors   try only mutants that were not killed last time
  --jobs N      worker processes; 2 by default`;

interface Options extends Choice {
  readonly names: readonly string[];
}

async function main(options: Options): Promise<boolean> {
  const passes: boolean[] = [];
  for (const name of options.names) {
    const area = await loadArea(name);
    if (!sourcesOf(area).some((file) => isChosen(area, file, options))) continue;
    const listFile = join(areasFolder, `${name}.json`);
    const entries: readonly Equivalents[] = JSON.parse(readFileSync(listFile, 'utf8'));
    if (!entries.every(({ reason, mutants }) => reason?.length > 0 && Array.isArray(mutants))) {
      throw new Error(`each entry of ${listFile} needs a "reason" and a list of "mutants".`);
    }
    const listedKeys = entries
      .flatMap(({ mutants }) => mutants)
      .filter((key) => isChosen(area, key.split(' | ', 1).join(), options));
    const { lines, isPassed } = report(area.folder, await runArea(name, area, options), listedKeys);
    console.log(`${lines.join('\n')}\n${name}: ${isPassed ? 'ok' : 'FAILED'}\n`);
    if (!isPassed) {
      console.log('Give each survivor a test. If it changes no behaviour, add its quoted line to');
      console.log(`${relative(root, listFile)}, with the reason. Remove stale entries there.\n`);
    }
    passes.push(isPassed);
  }
  if (passes.length === 0) throw new Error(`no source has ${options.filePart} in its path.`);
  return !passes.includes(false);
}

function optionsOf(args: string[]): Options {
  const { values, positionals } = parseArgs({
    args,
    allowPositionals: true,
    options: {
      file: { type: 'string', default: '' },
      tests: { type: 'string', default: '' },
      survivors: { type: 'boolean', default: false },
      jobs: { type: 'string', default: '2' },
    },
  });
  const unknown = positionals.find((name) => !areaNames().includes(name));
  if (unknown !== undefined) throw new Error(`there is no area ${unknown}.`);
  if (!/^[1-9]\d?$/.test(values.jobs)) {
    throw new Error(`--jobs ${values.jobs} is not a number from 1 to 99.`);
  }
  return {
    names: positionals.length > 0 ? positionals : areaNames(),
    filePart: values.file,
    testsPart: values.tests,
    isSurvivorsOnly: values.survivors,
    jobCount: Number(values.jobs),
  };
}

// By `exit`, which ends the workers and saves what was found so far.
for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => process.exit(130));
// `stripTypeScriptTypes` would announce that it is experimental.
process.removeAllListeners('warning');

let options: Options | undefined;
try {
  options = optionsOf(process.argv.slice(2));
  process.exitCode = (await main(options)) ? 0 : 1;
} catch (error) {
  console.error(`odradek: ${error instanceof Error ? error.message : error}`);
  if (options === undefined) console.error(USAGE);
  process.exitCode = options === undefined ? 2 : 1;
}
