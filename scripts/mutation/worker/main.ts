/** A process that runs tests with one mutant after another. `../tester.ts` starts and ends it. */
import { flushCompileCache } from 'node:module';
import { setImmediate, setTimeout } from 'node:timers/promises';
import { inspect } from 'node:util';
import * as fc from 'fast-check';
import { runFile } from './harness.ts';
import { importAnew, installLoader } from './loader.ts';
import { probe } from './probe.ts';
import type { Kill, PlannedTest, Request, Response, Setup, Survey } from './protocol.ts';
import { cpuMs, startWatchdog } from './watchdog.ts';

/** A test may take `factor` times what it took without a mutant, and `extra` more. */
const LIMITS = {
  hits: { factor: 100, extra: 10_000 },
  cpuMs: { factor: 3, extra: 2000 },
  idleMs: { factor: 5, extra: 10_000 },
} as const;
/** Loaded modules are never freed. */
const MEMORY_BYTES_MAX = 1024 ** 3;
const LEFTOVER_CHECKS_MAX = 10;
const LEFTOVER_CHECK_MS = 50;

type Outcome = Omit<Response, 'cpuMs'>;

const allowCpuMs = startWatchdog();
const loadedFiles = new Set<string>();
let setup: Setup | undefined;
let uncaught: Kill | undefined;
/** Ends the wait for the present test, which may itself never end. */
let interrupt: (kill: Kill) => void = () => {};

async function survey({ sources, testFiles }: Setup): Promise<Survey> {
  const startMs = cpuMs();
  for (const url of Object.keys(sources)) await import(url);
  const staticIds = new Set<number>();
  const tests: Survey['tests'][number][] = [];
  let loadCpuMs = cpuMs() - startMs;
  for (const file of testFiles) {
    const fileStartMs = cpuMs();
    const names = await runFile(() => importAnew(file));
    loadCpuMs += cpuMs() - fileStartMs;
    const firstHits = probe.takeHits();
    flushCompileCache();
    // What the test file itself reaches while it is loaded, it reaches again for each test.
    await runFile(() => importAnew(file));
    for (const [id, count] of probe.takeHits().entries()) {
      if (count === 0 && firstHits[id] !== 0) staticIds.add(id);
    }
    for (const [index, name] of names.entries()) {
      const before = { cpuMs: cpuMs(), idleMs: idleMs() };
      await runFile(() => importAnew(file), index).catch((cause: unknown) => {
        throw new Error(`${file}: "${name}" fails when it runs alone`, { cause });
      });
      const took = { cpuMs: cpuMs() - before.cpuMs, idleMs: idleMs() - before.idleMs };
      tests.push({ file, index, name, loadCpuMs, ...took, hits: probe.takeHits() });
    }
  }
  return { tests, staticIds };
}

async function trial(mutantId: number, tests: readonly PlannedTest[]): Promise<Outcome> {
  const resourceCount = process.getActiveResourcesInfo().length;
  probe.activeId = mutantId;
  for (const test of tests) {
    const kill = await attempt(test);
    if (kill === undefined) continue;
    const isClean = kill.by === 'failure' || kill.by === 'hit limit';
    const isSpent = !isClean || (await hasLeftovers(resourceCount));
    return { kill: { ...kill, test: test.name }, isSpent };
  }
  return { isSpent: false };
}

async function attempt(test: PlannedTest): Promise<Kill | undefined> {
  const loadCpuMs = loadedFiles.has(test.file) ? 0 : test.loadCpuMs;
  loadedFiles.add(test.file);
  allowCpuMs(limitOf('cpuMs', test.cpuMs + loadCpuMs));
  probe.hitsLeft = limitOf('hits', test.hitCount);
  const idleEndMs = idleMs() + limitOf('idleMs', test.idleMs);
  const { promise, resolve } = Promise.withResolvers<Kill | undefined>();
  interrupt = resolve;
  const timer = setInterval(() => idleMs() > idleEndMs && resolve({ by: 'idle limit' }), 1000);
  runFile(() => importAnew(test.file), test.index).then(
    () => resolve(undefined),
    (error: unknown) => resolve({ by: 'failure', detail: firstLineOf(error) }),
  );
  const kill = await promise;
  clearInterval(timer);
  // A rejection that nobody handles is reported only now, and belongs to this test.
  await setImmediate();
  if (uncaught !== undefined || kill?.by === 'idle limit') return uncaught ?? kill;
  // The code under test may have caught the probe's error.
  return probe.hitsLeft < 0 ? { by: 'hit limit' } : kill;
}

/** Timers and sockets of a failed test could make the next one fail. */
async function hasLeftovers(resourceCount: number): Promise<boolean> {
  for (let count = 0; count < LEFTOVER_CHECKS_MAX; count++) {
    const resources = process.getActiveResourcesInfo().filter((name) => name !== 'Immediate');
    if (resources.length <= resourceCount) return uncaught !== undefined;
    await setTimeout(LEFTOVER_CHECK_MS);
  }
  return true;
}

async function handle(request: Request, given: Setup): Promise<void> {
  const outcome: Outcome =
    request.type === 'survey'
      ? { survey: await survey(given), isSpent: true }
      : await trial(request.mutantId, request.tests);
  probe.activeId = -1;
  allowCpuMs(Number.POSITIVE_INFINITY);
  const isSpent = outcome.isSpent || process.memoryUsage.rss() > MEMORY_BYTES_MAX;
  process.send?.({ ...outcome, isSpent, cpuMs: cpuMs() } satisfies Response);
}

function limitOf(kind: keyof typeof LIMITS, usual: number): number {
  return usual * LIMITS[kind].factor + LIMITS[kind].extra;
}

function idleMs(): number {
  return performance.nodeTiming.idleTime;
}

function firstLineOf(error: unknown): string {
  return (error instanceof Error ? error.message : inspect(error)).split('\n', 1).join();
}

function fail(error: unknown): void {
  console.error(error);
  process.exit(1);
}

// A fixed seed makes runs comparable, and nobody reads the smallest counterexample.
fc.configureGlobal({ seed: 1, endOnFailure: true });
process.on('uncaughtException', (error) => {
  if (probe.activeId < 0) fail(error);
  uncaught ??= { by: 'crash', detail: firstLineOf(error) };
  interrupt(uncaught);
});
process.on('disconnect', () => process.kill(-process.pid, 'SIGKILL'));
process.on('message', (message: { setup?: Setup; request: Request }) => {
  if (message.setup !== undefined) {
    setup = message.setup;
    installLoader(setup, { countsHits: message.request.type === 'survey' });
  }
  if (setup !== undefined) handle(message.request, setup).catch(fail);
});
