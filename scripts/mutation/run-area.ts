/** Tries the mutants of one area. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { root } from '../run.ts';
import { type Area, testFilesOf } from './area.ts';
import { cacheFolder, readLastKills, writeLastKills } from './last-kills.ts';
import { type Mutant, mutate } from './mutants.ts';
import { testsFor } from './plan.ts';
import type { Result } from './report.ts';
import { Tester } from './tester.ts';
import type { Kill, Survey } from './worker/protocol.ts';
import { cpuMs } from './worker/watchdog.ts';

export interface Choice {
  /** A part of the paths of the sources to mutate. */
  readonly filePart: string;
  /** A part of the paths of the test files to run. */
  readonly testsPart: string;
  /** Mutants that were killed last time count as killed. */
  readonly isSurvivorsOnly: boolean;
  readonly jobCount: number;
}

const PROGRESS_MS = 15_000;
const SLOWEST_TESTS_SHOWN = 3;
/** An S3 client without keys would otherwise ask the machine's metadata service for some. */
const SAFE_ENV = { AWS_EC2_METADATA_DISABLED: 'true' };

export async function runArea(name: string, area: Area, choice: Choice): Promise<Result[]> {
  const startCpuMs = cpuMs();
  const { mutants, sources } = await mutate(area);
  const chosen = mutants.filter(({ file }) => isChosen(area, file, choice));
  const lastKills = readLastKills(name);
  const kills = new Map([...lastKills].filter(([key]) => mutants.some((each) => each.key === key)));
  const due = chosen.filter(({ key }) => !(choice.isSurvivorsOnly && kills.has(key)));
  const testFiles = testFilesOf(area)
    .filter((file) => file.includes(choice.testsPart))
    .map((file) => join(root, file));
  console.log(
    `${name}: ${due.length} of ${mutants.length} mutants, ${testFiles.length} test files`,
  );

  // Tests that are cut short leave their folders behind.
  const folder = mkdtempSync(join(tmpdir(), 'mutation-'));
  const env = { TMPDIR: folder, NODE_COMPILE_CACHE: join(cacheFolder, 'compiled'), ...area.env };
  const newTester = (): Tester => new Tester({ sources, testFiles }, { ...SAFE_ENV, ...env });
  const testers: [Tester, ...Tester[]] = [newTester()];
  while (testers.length < choice.jobCount) testers.push(newTester());
  const cpuSeconds = (): string =>
    (testers.reduce((sum, each) => sum + each.cpuMs, cpuMs() - startCpuMs) / 1000).toFixed(0);
  const tally = { tried: 0, survived: 0 };
  const progress = setInterval(() => {
    const counts = `${tally.tried}/${due.length} tried, ${tally.survived} survived`;
    console.log(`${name}: ${counts}, ${cpuSeconds()} s of CPU`);
    writeLastKills(name, kills);
  }, PROGRESS_MS);
  const end = (): void => {
    clearInterval(progress);
    for (const tester of testers) tester.stop();
    writeLastKills(name, kills);
    rmSync(folder, { recursive: true, force: true, maxRetries: 5 });
  };
  process.once('exit', end);
  try {
    const survey = await takeSurvey(testers[0]);
    // Each of those that need a new process would discard a warm one.
    const isStatic = ({ id }: Mutant): number => Number(survey.staticIds.has(id));
    const left = due.toSorted((a, b) => isStatic(a) - isStatic(b)).values();
    const tryInTurn = async (tester: Tester): Promise<void> => {
      for (const { id, key } of left) {
        const kill = await tryMutant(tester, id, survey, kills.get(key));
        if (kill === undefined) kills.delete(key);
        else kills.set(key, kill);
        tally.tried++;
        if (kill === undefined) tally.survived++;
      }
    };
    await Promise.all(testers.map(tryInTurn));
    console.log(`${name}: ${due.length} mutants tried in ${cpuSeconds()} s of CPU`);
    return chosen.map((mutant) => ({
      mutant,
      kill: kills.get(mutant.key),
      isReached: testsFor(mutant.id, survey).length > 0,
    }));
  } finally {
    process.off('exit', end);
    end();
  }
}

export function isChosen({ folder }: Area, file: string, { filePart }: Choice): boolean {
  return `${folder}/${file}`.includes(filePart);
}

async function takeSurvey(tester: Tester): Promise<Survey> {
  const { survey, kill } = await tester.ask({ type: 'survey' });
  if (survey === undefined) throw new Error(`the tests fail without a mutant:\n${kill?.detail}`);
  console.log(`  ${survey.tests.length} tests pass without a mutant. The slowest:`);
  const slowest = survey.tests.toSorted((a, b) => b.cpuMs - a.cpuMs).slice(0, SLOWEST_TESTS_SHOWN);
  for (const { cpuMs: ms, file, name } of slowest) {
    console.log(`  ${ms.toFixed(0).padStart(6)} ms of CPU  ${relative(root, file)}: ${name}`);
  }
  return survey;
}

async function tryMutant(
  tester: Tester,
  mutantId: number,
  survey: Survey,
  last: Kill | undefined,
): Promise<Kill | undefined> {
  const tests = testsFor(mutantId, survey, last?.test);
  if (tests.length === 0) return undefined;
  // Such a mutant must be active before its module is loaded, and cannot be undone.
  const isStatic = survey.staticIds.has(mutantId);
  if (isStatic) tester.stop();
  const isUsed = tester.isRunning;
  let { kill } = await tester.ask({ type: 'trial', mutantId, tests });
  // The cause may be what an earlier mutant has left behind.
  if (kill?.by === 'crash' && isUsed)
    ({ kill } = await tester.ask({ type: 'trial', mutantId, tests }));
  if (isStatic) tester.stop();
  return kill;
}
