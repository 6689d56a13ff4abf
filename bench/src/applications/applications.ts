/**
 * The section "applications": real clients send keyed records at a fixed rate while groups read them.
 * It measures the brokers' CPU and the latency from end to end, beside the floor, and then raises the
 * rate until the p99 reaches 100 ms. On other brokers, it counts the work for one record.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { goProgram, temporaryFolder } from '@odradek/interop';
import type { BenchRun, Section } from '../measuring/bench-run.ts';
import { Brokers } from './brokers.ts';
import { clientCommand } from './clients.ts';
import { whyNoSystemCalls } from './counts.ts';
import { type ClientName, eventsText } from './loads.ts';
import { measure } from './measure.ts';
import { SECONDS } from './method.ts';
import { CASE_WORDS, type Case, planOf } from './plan.ts';
import { hasFloor, replicatedFloor } from './replicated-floor.ts';
import type { Servers } from './servers.ts';
import { storeSteps } from './stored-run.ts';
import { type ClientProgram, Trial } from './trial.ts';

/** What all cases of a run share. */
interface Tools {
  readonly clients: ReadonlyMap<ClientName, ClientProgram>;
  readonly rawload: string;
  readonly floor: string | undefined;
  readonly hasPerf: boolean;
}

const EVENT_COUNT = 20_000;
const WITHOUT_FLOOR = 'without-floor';

export const applications: Section = {
  name: 'applications',
  measures: 'CPU, latency and highest rate with keys, compression, many partitions and consumers',
  cases: [...CASE_WORDS, WITHOUT_FLOOR],
  run: runApplications,
};

async function runApplications(run: BenchRun): Promise<void> {
  const plan = planOf(run.cases);
  if (plan.length === 0)
    return run.skip('applications', 'none of these loads runs with these clients and sizes');
  const tools = await toolsFor(run, plan.flat());
  if (tools === undefined) return;
  for (const cases of plan) await runOnNewBrokers(run, cases, tools);
}

async function toolsFor(run: BenchRun, cases: readonly Case[]): Promise<Tools | undefined> {
  const rawload = await goProgram(join(import.meta.dirname, '../../rawload'));
  if (!rawload.ok) {
    run.skip('applications', rawload.missing);
    return undefined;
  }
  const eventsFile = join(temporaryFolder('events'), 'events.json');
  writeFileSync(eventsFile, eventsText(EVENT_COUNT));
  const clients = new Map<ClientName, ClientProgram>();
  for (const client of new Set(cases.map((one) => one.client))) {
    const command = await clientCommand(run, client);
    if (command !== undefined) clients.set(client, { command, eventsFile });
  }
  const isCounted = cases.some(({ measurements }) => measurements.includes('counts'));
  const noPerf = isCounted ? await whyNoSystemCalls() : undefined;
  if (noPerf !== undefined) run.skip('system calls', noPerf);
  return {
    clients,
    rawload: rawload.value,
    floor: await floorProgram(run),
    hasPerf: noPerf === undefined,
  };
}

async function floorProgram(run: BenchRun): Promise<string | undefined> {
  if (run.cases.includes(WITHOUT_FLOOR) || !run.kinds.includes('odradek')) return undefined;
  const program = await goProgram(join(import.meta.dirname, '../../floor'), './replicated');
  if (!program.ok) run.skip('the floor of applications', program.missing);
  return program.ok ? program.value : undefined;
}

/**
 * The kinds take turns, and the others idle meanwhile. They are not suspended: a cluster would come
 * back with expired sessions, and elect new leaders during its round.
 */
async function runOnNewBrokers(run: BenchRun, cases: readonly Case[], tools: Tools): Promise<void> {
  const first = cases.find(({ client }) => tools.clients.has(client));
  if (first === undefined) return;
  const options = {
    count: first.size === 'one-node' ? 1 : 3,
    properties: first.load.brokerProperties ?? {},
    isCounted: first.measurements.includes('counts'),
    rawload: tools.rawload,
  };
  await using started = new AsyncDisposableStack();
  const brokers: Servers[] = [];
  for (const kind of run.kinds)
    brokers.push(started.use(await Brokers.start({ ...options, kind })));
  const floor = tools.floor === undefined ? [] : [replicatedFloor(tools.floor, options.count)];
  for (const one of cases) {
    const program = tools.clients.get(one.client);
    if (program === undefined) continue;
    const isFloorUsed = hasFloor(one.load) && one.measurements.some((is) => is !== 'sustained');
    await using running = new AsyncDisposableStack();
    const trials: Trial[] = [];
    for (const servers of isFloorUsed ? [...brokers, ...floor] : brokers) {
      const trial = running.use(await Trial.start(servers, one.load, program));
      const seconds = SECONDS[warmUpOf(servers, one, first)] / run.divisor;
      await trial.step({ rate: one.load.rate, seconds, graceSeconds: 60 });
      trials.push(trial);
    }
    const steps = await measure(run, one, trials, tools);
    if (run.isStored) storeSteps(steps);
  }
}

/** With the floor, only Java's clients have anything to compile. */
function warmUpOf({ subject }: Servers, one: Case, first: Case): keyof typeof SECONDS {
  if (subject === 'floor') return one.client === 'java' ? 'warmUp' : 'floorWarmUp';
  return one === first ? 'firstWarmUp' : 'warmUp';
}
