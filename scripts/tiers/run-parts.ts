/** Runs parts from the queue, and reports: progress first, then the time, and the failures last. */
import { copyFileSync, mkdirSync } from 'node:fs';
import { join, relative } from 'node:path';
import { root } from '../run.ts';
import { type Figure, readFigures, storedFiguresFile, writeFigures } from './figures.ts';
import type { Part } from './part.ts';
import { type Outcome, runPart, stopAllParts } from './part-process.ts';
import { longestFirst, runQueue } from './queue.ts';

export interface RunOptions {
  /** The time that the whole command should take on two cores. */
  readonly budgetMinutes?: number;
  /** A part that takes longer is stopped, and fails. */
  readonly partMinutesMax?: number;
  /** No part starts later than this. */
  readonly startMinutesMax?: number;
  readonly onOutcome?: (part: Part, outcome: Outcome) => void;
}

/** Has the output of each part, and the figures of the latest runs. */
export const resultsFolder: string = join(root, '.cache/checks');
export const latestFiguresFile: string = join(resultsFolder, 'figures.tsv');
export const latestResultsFile: string = join(resultsFolder, 'proofs.tsv');

/** Far above the longest part with its downloads, and early enough to report before CI gives up. */
export const PART_MINUTES_MAX = 30;
/** Many CI systems keep only the end of a log, where all failures must have room. */
const FAILURE_CHARACTERS_MAX = 20_000;
/** As `fillOnce` of `interop/harness/programs/cache.ts` prints it. */
const FILLED_CACHE = /^filling the cache \(once\)/m;

/** Returns the exit code. */
export async function runParts(parts: readonly Part[], options: RunOptions = {}): Promise<number> {
  const { partMinutesMax, startMinutesMax = Infinity } = options;
  const timeoutMs = partMinutesMax === undefined ? undefined : partMinutesMax * 60_000;
  const outcomes = new Map<Part, Outcome>();
  let isInterrupted = false;
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) {
    // The harness of the suites, which was loaded to list them, would exit at once.
    process.removeAllListeners(signal).on(signal, () => {
      isInterrupted = true;
      stopAllParts();
    });
  }
  console.log(`Running ${parts.length} parts. Their output goes to ${shown(resultsFolder)}.`);
  await runQueue(longestFirst(parts, readFigures(storedFiguresFile)), async (part) => {
    if (isInterrupted || performance.now() > startMinutesMax * 60_000) return;
    const outcome = await runPart(part, { logFile: logFileOf(part), timeoutMs });
    if (isInterrupted) return console.log(`interrupted: ${part.name}`);
    outcomes.set(part, outcome);
    // The next run overwrites the log, and a rare failure may not happen again.
    if (outcome.type === 'failed') copyFileSync(logFileOf(part), `${logFileOf(part)}.failed`);
    const count = `[${outcomes.size}/${parts.length}]`.padStart(9);
    const verdict = outcome.type === 'failed' ? 'FAILED' : outcome.type;
    console.log(`${count} ${verdict.padEnd(7)} ${lineOf(part.name, outcome)}`);
    options.onOutcome?.(part, outcome);
  });
  keepFigures(outcomes);
  const unfinishedCount = parts.length - outcomes.size;
  if (unfinishedCount > 0) console.log(`\n${unfinishedCount} parts are left to run.`);
  printTime(outcomes, options.budgetMinutes);
  const hasPassed = printVerdict(outcomes);
  return hasPassed && !isInterrupted ? 0 : 1;
}

export function lineOf(name: string, { seconds, cpuSeconds }: Figure): string {
  const [time, cpu] = [seconds, cpuSeconds].map((each) => each.toFixed(0).padStart(4));
  return `${time} s, ${cpu} s of CPU  ${name}`;
}

function keepFigures(outcomes: ReadonlyMap<Part, Outcome>): void {
  const figures = new Map(readFigures(latestFiguresFile));
  for (const [{ name }, outcome] of outcomes) {
    const isWhole = outcome.type === 'passed' && outcome.missing.length === 0;
    if (isWhole && !FILLED_CACHE.test(outcome.output)) figures.set(name, outcome);
  }
  mkdirSync(resultsFolder, { recursive: true });
  writeFigures(latestFiguresFile, figures);
}

function printTime(outcomes: ReadonlyMap<Part, Outcome>, budgetMinutes: number | undefined): void {
  // The installation counts too, and in `.ci/run` all earlier steps.
  const startMs = Number(process.env['ODRADEK_STARTED_MS'] ?? performance.timeOrigin);
  const minutes = (Date.now() - startMs) / 60_000;
  const sentences = [`It took ${minutes.toFixed(1)} minutes.`];
  if (budgetMinutes !== undefined) {
    const verdict = minutes <= budgetMinutes ? 'within' : 'OVER';
    sentences.push(`That is ${verdict} the budget of ${budgetMinutes} minutes on two cores.`);
  }
  const filling = [...outcomes.values()].filter(({ output }) => FILLED_CACHE.test(output));
  if (filling.length > 0)
    sentences.push(`${filling.length} parts also downloaded or built tools, which happens once.`);
  console.log(`\n${sentences.join(' ')}`);
}

function printVerdict(outcomes: ReadonlyMap<Part, Outcome>): boolean {
  for (const [{ name }, { missing }] of outcomes) {
    for (const line of missing) console.log(`not run: ${name}: ${line}`);
  }
  const failed = [...outcomes].filter(([, { type }]) => type === 'failed');
  for (const [part, { output }] of failed) {
    console.log(`\n── The end of ${shown(logFileOf(part))}:`);
    console.log(output.slice(-Math.ceil(FAILURE_CHARACTERS_MAX / failed.length)));
  }
  if (failed.length > 0) console.log('');
  for (const [{ name }] of failed) console.log(`FAILED: ${name}`);
  const passedCount = [...outcomes.values()].filter(({ type }) => type === 'passed').length;
  console.log(`${passedCount} passed, ${failed.length} failed`);
  return failed.length === 0 && passedCount > 0;
}

function logFileOf({ name }: Part): string {
  return join(resultsFolder, `${name.replaceAll(/[^\w.,-]+/g, '_')}.log`);
}

function shown(path: string): string {
  return relative(root, path);
}
