/** The measurements of one case of the section "applications", on trials that are warm. */
import { setTimeout as delay } from 'node:timers/promises';
import type { BenchRun } from '../measuring/bench-run.ts';
import { cpuSecondsOfAll } from '../measuring/process-cost.ts';
import type { StepResult } from './load-program.ts';
import { COUNT_UNITS, isHeld, QUIET_CORES, RATE_FACTOR, roundSeconds, SECONDS } from './method.ts';
import type { Case, Measurement } from './plan.ts';
import type { StoredStep } from './stored-run.ts';
import type { Trial } from './trial.ts';

type TakeStep = (trial: Trial, rate: number, search?: number) => Promise<StepResult | undefined>;
type Units = readonly (readonly [field: keyof StepResult, unit: string])[];

const GRACE_SECONDS = { fixed: 20, counts: 20, sustained: 10 };
/** If a broker does not hold the fixed rate. */
const LOWER_STEPS_MAX = 6;
const QUIET_WINDOW_MS = 300;
const TIMED_UNITS: Units = [
  ['cpuUsPerRecord', 'CPU µs/record'],
  ['p50Ms', 'p50 ms'],
  ['p99Ms', 'p99 ms'],
  ['wakeUps', 'wake-ups/record'],
];
const COUNTED_UNITS: Units = COUNT_UNITS.map(([field, unit]) => [field, `${unit}/record`]);

/** Reports the results, and returns the steps. */
export async function measure(
  run: BenchRun,
  one: Case,
  trials: readonly Trial[],
  tools: { readonly hasPerf: boolean },
): Promise<StoredStep[]> {
  const { load, client, size } = one;
  const steps: StoredStep[] = [];
  for (const measurement of one.measurements) {
    const seconds = measurement === 'sustained' ? SECONDS.sustained : roundSeconds(load);
    const times = { seconds: seconds / run.divisor, graceSeconds: GRACE_SECONDS[measurement] };
    const take: TakeStep = async (trial, rate, search) => {
      const idlePids = trials.flatMap((other) => (other === trial ? [] : other.pids));
      if (idlePids.length > 0) await whenQuiet(idlePids, SECONDS.quiet / run.divisor);
      const step = { ...times, rate, idlePids };
      const result = await (measurement === 'counts'
        ? trial.countedStep(step, tools)
        : trial.step(step));
      const kind = trial.subject;
      run.say(`${kind.padEnd(8)} ${nameOf(one)}: ${rate}/s, ${describe(measurement, result)}`);
      steps.push({ load: load.name, client, size, kind, measurement, search, rate, result });
      return result;
    };
    if (measurement === 'sustained') {
      const brokers = trials.filter(({ subject }) => subject !== 'floor');
      await atRisingRates(run, one, brokers, take);
    } else await atFixedRate(run, one, trials, { take, measurement });
  }
  return steps;
}

async function atFixedRate(
  run: BenchRun,
  one: Case,
  trials: readonly Trial[],
  { take, measurement }: { readonly take: TakeStep; readonly measurement: 'fixed' | 'counts' },
): Promise<void> {
  const { rate } = one.load;
  const [name, units] =
    measurement === 'fixed'
      ? [nameOf(one), TIMED_UNITS]
      : [`${nameOf(one)}, counts`, COUNTED_UNITS];
  for (let round = 1; round <= run.rounds; round++) {
    for (const trial of trials) {
      const { subject } = trial;
      const result = await take(trial, rate);
      if (result === undefined)
        run.skip(`${name}, ${subject}, round ${round}`, `${rate} records a second were not held`);
      for (const [field, unit] of units) {
        const value = result?.[field];
        if (value !== undefined) run.measured.add(subject, { name, unit, better: 'lower' }, value);
      }
    }
  }
}

async function atRisingRates(
  run: BenchRun,
  one: Case,
  trials: readonly Trial[],
  take: TakeStep,
): Promise<void> {
  const quantity = { name: nameOf(one), unit: 'k records/s held', better: 'higher' } as const;
  for (let search = 1; search <= run.rounds; search++) {
    for (const trial of trials) {
      const holds = async (rate: number): Promise<boolean> =>
        isHeld(await take(trial, rate, search));
      run.measured.add(trial.subject, quantity, (await highestRate(one.load.rate, holds)) / 1000);
    }
  }
}

/**
 * Doubles the rate up to the first miss, and goes on in smaller steps from the last one that held. Ends
 * after two misses in a row, since one pause of the machine can spoil a step.
 */
async function highestRate(
  first: number,
  holds: (rate: number) => Promise<boolean>,
): Promise<number> {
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
  return held;
}

/** After its turn, Java goes on compiling, which would take a core from the next server's round. */
async function whenQuiet(pids: readonly number[], secondsMax: number): Promise<void> {
  for (let waitedMs = 0; waitedMs < secondsMax * 1000; waitedMs += QUIET_WINDOW_MS) {
    const before = cpuSecondsOfAll(pids);
    await delay(QUIET_WINDOW_MS);
    if ((cpuSecondsOfAll(pids) - before) * 1000 < QUIET_CORES * QUIET_WINDOW_MS) return;
  }
}

function nameOf({ load, client, size }: Case): string {
  return `${load.name}, ${client}, ${size}`;
}

function describe(measurement: Measurement, result: StepResult | undefined): string {
  if (result === undefined) return 'not held';
  const shown = (count = Number.NaN): number => Number(count.toPrecision(3));
  if (measurement === 'counts') {
    const known = COUNT_UNITS.filter(([field]) => result[field] !== undefined);
    return `per record: ${known.map(([field, unit]) => `${shown(result[field])} ${unit}`).join(', ')}`;
  }
  const { cpuUsPerRecord, p50Ms, p99Ms, wakeUps, brokerCores, clientCores, idleCores } = result;
  return (
    `${cpuUsPerRecord.toFixed(1)} µs, ${shown(wakeUps)} wake-ups, ` +
    `p50 ${p50Ms.toFixed(1)} ms, p99 ${p99Ms.toFixed(1)} ms, cores: ${brokerCores.toFixed(2)} brokers, ` +
    `${clientCores.toFixed(2)} clients, ${idleCores?.toFixed(2)} idle others`
  );
}
