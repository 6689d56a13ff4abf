/**
 * The section "applications": real clients send keyed records at a fixed rate while groups read them.
 * It measures the brokers' CPU and the latency from end to end, and then raises the rate until the
 * p99 reaches 100 ms. Cases select loads, clients, sizes and measurements; without one of a kind, all run,
 * but rates rise only with franz-go on one node.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { goProgram, type NodeKind, temporaryFolder } from '@odradek/interop';
import type { BenchRun, Section } from '../measuring/bench-run.ts';
import { javaArguments } from '../measuring/java-program.ts';
import { Brokers } from './brokers.ts';
import type { StepResult } from './load-program.ts';
import { type ApplicationLoad, applicationLoads, eventsText } from './loads.ts';
import { isHeld, RATE_FACTOR, SECONDS } from './method.ts';
import { beginStoredRun, type StoredStep, storeStep } from './stored-run.ts';
import { type Programs, Trial } from './trial.ts';

interface Measured {
  readonly load: ApplicationLoad;
  readonly client: string;
  readonly size: string;
}

const LOADS = applicationLoads.map(({ name }) => name);
const CLIENTS = ['franz-go', 'java'];
const SIZES = ['one-node', 'three-nodes'];
const MEASUREMENTS = ['fixed', 'sustained'];

const EVENT_COUNT = 20_000;
const GRACE_SECONDS = { fixed: 20, sustained: 10 };
/** If a broker does not hold the fixed rate. */
const LOWER_STEPS_MAX = 6;
/** The second compiler would take a core from the brokers for longer than a load runs. */
const JAVA_FLAGS = ['-Xmx2G', '-XX:TieredStopAtLevel=1'];

export const applications: Section = {
  name: 'applications',
  measures: 'CPU, latency and highest rate with keys, compression, many partitions and consumers',
  cases: [...LOADS, ...CLIENTS, ...SIZES, ...MEASUREMENTS],
  run: runApplications,
};

async function runApplications(run: BenchRun): Promise<void> {
  const clients = await clientsOf(run);
  if (run.stores) beginStoredRun({ divisor: run.divisor, rounds: run.rounds });
  const loads = applicationLoads.filter(({ name }) => chosen(run, LOADS).includes(name));
  for (const size of chosen(run, SIZES)) {
    const count = size === 'one-node' ? 1 : 3;
    const fitting = loads.filter(({ condition }) => count === 1 || condition === undefined);
    // An idle cluster would take too much from the other one, so clusters do not take turns.
    for (const kinds of count === 1 ? [run.kinds] : run.kinds.map((kind) => [kind])) {
      for (const group of Map.groupBy(fitting, (load) => load.brokerProperties).values())
        await runOnNewBrokers(run, { kinds, count, size }, group, clients);
    }
  }
}

function chosen(run: BenchRun, names: readonly string[]): readonly string[] {
  const named = names.filter((name) => run.cases.includes(name));
  return named.length > 0 ? named : names;
}

async function clientsOf(run: BenchRun): Promise<Map<string, Programs>> {
  const clients = new Map<string, Programs>();
  const rawload = await goProgram(join(import.meta.dirname, '../../rawload'));
  const franzGo = await goProgram(join(import.meta.dirname, '../../application-load'));
  for (const program of [rawload, franzGo])
    if (!program.ok) run.skip('applications', program.missing);
  if (!rawload.ok || !franzGo.ok) return clients;
  const eventsFile = join(temporaryFolder('events'), 'events.json');
  writeFileSync(eventsFile, eventsText(EVENT_COUNT));
  const common = { rawload: rawload.value, eventsFile };
  for (const name of chosen(run, CLIENTS)) {
    if (name === 'franz-go') clients.set(name, { ...common, command: [franzGo.value] });
    else {
      const options = { skips: 'applications with Java', flags: JAVA_FLAGS };
      const args = await javaArguments(run, 'ApplicationLoad', options);
      if (args !== undefined) clients.set(name, { ...common, command: ['java', ...args] });
    }
  }
  return clients;
}

async function runOnNewBrokers(
  run: BenchRun,
  of: { readonly kinds: readonly NodeKind[]; readonly count: number; readonly size: string },
  loads: readonly ApplicationLoad[],
  clients: ReadonlyMap<string, Programs>,
): Promise<void> {
  await using started = new AsyncDisposableStack();
  const all: Brokers[] = [];
  for (const kind of of.kinds)
    all.push(started.use(await Brokers.start(kind, of.count, loads[0]?.brokerProperties)));
  let warmUpSeconds: number = SECONDS.firstWarmUp;
  for (const load of loads) {
    for (const [client, programs] of clients) {
      await using running = new AsyncDisposableStack();
      const trials: Trial[] = [];
      for (const brokers of all) {
        const trial = running.use(await Trial.start(brokers, load, programs));
        await trial.step({
          rate: load.rate,
          seconds: warmUpSeconds / run.divisor,
          graceSeconds: 60,
        });
        trials.push(trial);
      }
      warmUpSeconds = SECONDS.warmUp;
      const measured = { load, client, size: of.size };
      if (chosen(run, MEASUREMENTS).includes('fixed')) await atFixedRate(run, measured, trials);
      if (!risesRates(run, measured)) continue;
      for (const trial of trials) await atRisingRates(run, measured, trial);
    }
  }
}

/** With Java's clients or three nodes, the rate of a small machine says little about the brokers. */
function risesRates(run: BenchRun, { client, size }: Measured): boolean {
  if (run.cases.includes('sustained')) return true;
  return !run.cases.includes('fixed') && client === 'franz-go' && size === 'one-node';
}

async function atFixedRate(
  run: BenchRun,
  measured: Measured,
  trials: readonly Trial[],
): Promise<void> {
  const name = nameOf(measured);
  const { rate } = measured.load;
  for (let round = 0; round < run.rounds; round++) {
    for (const trial of trials) {
      const { kind } = trial.brokers;
      const result = await step(run, measured, trial, { measurement: 'fixed', rate });
      if (result === undefined) {
        run.skip(`${name}, ${kind}, round ${round + 1}`, `${rate} records a second were not held`);
        continue;
      }
      const add = (unit: string, value: number): void =>
        run.measured.add(kind, { name, unit, better: 'lower' }, value);
      add('CPU µs/record', result.cpuUsPerRecord);
      add('p50 ms', result.p50Ms);
      add('p99 ms', result.p99Ms);
    }
  }
}

/**
 * Doubles the rate up to the first miss, and goes on in smaller steps from the last one that held. Ends
 * after two misses in a row, since one pause of the machine can spoil a step.
 */
async function atRisingRates(run: BenchRun, measured: Measured, trial: Trial): Promise<void> {
  const holds = async (rate: number): Promise<boolean> =>
    isHeld(await step(run, measured, trial, { measurement: 'sustained', rate }));
  const first = measured.load.rate;
  let held = 0;
  for (let rate = first; await holds(rate); rate *= 2) held = rate;
  const next = (rate: number): number => Math.round(rate * RATE_FACTOR);
  for (let rate = held === 0 ? first : next(held), misses = 0; misses < 2; rate = next(rate)) {
    misses += 1;
    if (await holds(rate)) [held, misses] = [rate, 0];
  }
  for (let steps = 1; held === 0 && steps <= LOWER_STEPS_MAX; steps++) {
    const rate = Math.round(first / RATE_FACTOR ** steps);
    if (await holds(rate)) held = rate;
  }
  const quantity = { name: nameOf(measured), unit: 'k records/s held', better: 'higher' } as const;
  run.measured.add(trial.brokers.kind, quantity, held / 1000);
}

async function step(
  run: BenchRun,
  measured: Measured,
  trial: Trial,
  { measurement, rate }: Pick<StoredStep, 'measurement' | 'rate'>,
): Promise<StepResult | undefined> {
  const { kind } = trial.brokers;
  const seconds = SECONDS[measurement] / run.divisor;
  const result = await trial.step({ rate, seconds, graceSeconds: GRACE_SECONDS[measurement] });
  run.say(`${kind.padEnd(8)} ${nameOf(measured)}: ${describe(rate, result)}`);
  const { load, client, size } = measured;
  if (run.stores) storeStep({ load: load.name, client, size, kind, measurement, rate, result });
  return result;
}

function nameOf({ load, client, size }: Measured): string {
  return `${load.name}, ${client}, ${size}`;
}

function describe(rate: number, result: StepResult | undefined): string {
  if (result === undefined) return `${rate}/s, not held`;
  const { cpuUsPerRecord, p50Ms, p99Ms, brokerCores, clientCores } = result;
  return (
    `${rate}/s, ${cpuUsPerRecord.toFixed(1)} µs, p50 ${p50Ms.toFixed(1)} ms, p99 ${p99Ms.toFixed(1)} ms, ` +
    `cores: ${brokerCores.toFixed(2)} brokers, ${clientCores.toFixed(2)} clients`
  );
}
