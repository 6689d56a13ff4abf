/**
 * The section "applications": real clients send keyed records at a fixed rate while groups read them.
 * It measures the brokers' CPU and the latency from end to end, and then raises the rate until the
 * p99 reaches 100 ms. Cases select loads, clients, sizes and measurements; without one of a kind, all run.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { goProgram, type NodeKind, temporaryFolder } from '@odradek/interop';
import type { BenchRun, Section } from '../measuring/bench-run.ts';
import { javaArguments } from '../measuring/java-program.ts';
import { Brokers } from './brokers.ts';
import type { StepResult } from './load-program.ts';
import { type ApplicationLoad, applicationLoads, eventsText } from './loads.ts';
import { type Programs, Trial } from './trial.ts';

const LOADS = applicationLoads.map(({ name }) => name);
const CLIENTS = ['franz-go', 'java'];
const SIZES = ['one-node', 'three-nodes'];
const MEASUREMENTS = ['fixed', 'sustained'];

const EVENT_COUNT = 20_000;
/** For a divisor of 1. */
const SECONDS = { firstWarmUp: 40, warmUp: 16, round: 10, step: 5 };
const P99_MS_MAX = 100;
const RATE_FACTOR = 1.25;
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
  let warmUpSeconds = SECONDS.firstWarmUp;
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
      const name = `${load.name}, ${client}, ${of.size}`;
      if (chosen(run, MEASUREMENTS).includes('fixed')) await atFixedRate(run, name, load, trials);
      if (!chosen(run, MEASUREMENTS).includes('sustained')) continue;
      for (const trial of trials) await atRisingRates(run, name, load, trial);
    }
  }
}

async function atFixedRate(
  run: BenchRun,
  name: string,
  { rate }: ApplicationLoad,
  trials: readonly Trial[],
): Promise<void> {
  for (let round = 0; round < run.rounds; round++) {
    for (const trial of trials) {
      const { kind } = trial.brokers;
      const result = await trial.step({
        rate,
        seconds: SECONDS.round / run.divisor,
        graceSeconds: 20,
      });
      run.say(`${kind.padEnd(8)} ${name}: ${describe(rate, result)}`);
      if (result === undefined) {
        run.skip(`${name}, ${kind}, round ${round + 1}`, `${rate} records a second were not held`);
        continue;
      }
      run.measured.add(
        kind,
        { name, unit: 'CPU µs/record', better: 'lower' },
        result.cpuUsPerRecord,
      );
      run.measured.add(kind, { name, unit: 'p50 ms', better: 'lower' }, result.p50Ms);
      run.measured.add(kind, { name, unit: 'p99 ms', better: 'lower' }, result.p99Ms);
    }
  }
}

/** Ends after two steps in a row above the limit, since one pause of the machine can spoil a step. */
async function atRisingRates(
  run: BenchRun,
  name: string,
  load: ApplicationLoad,
  trial: Trial,
): Promise<void> {
  const { kind } = trial.brokers;
  let held = 0;
  for (let rate = load.rate, misses = 0; misses < 2; rate = Math.round(rate * RATE_FACTOR)) {
    const result = await trial.step({
      rate,
      seconds: SECONDS.step / run.divisor,
      graceSeconds: 10,
    });
    run.say(`${kind.padEnd(8)} ${name}: ${describe(rate, result)}`);
    const isHeld = result !== undefined && result.p99Ms < P99_MS_MAX;
    misses = isHeld ? 0 : misses + 1;
    if (isHeld) held = rate;
  }
  run.measured.add(kind, { name, unit: 'k records/s held', better: 'higher' }, held / 1000);
}

function describe(rate: number, result: StepResult | undefined): string {
  if (result === undefined) return `${rate}/s, not held`;
  const { cpuUsPerRecord, p50Ms, p99Ms, brokerCores, clientCores } = result;
  return (
    `${rate}/s, ${cpuUsPerRecord.toFixed(1)} µs, p50 ${p50Ms.toFixed(1)} ms, p99 ${p99Ms.toFixed(1)} ms, ` +
    `cores: ${brokerCores.toFixed(2)} brokers, ${clientCores.toFixed(2)} clients`
  );
}
