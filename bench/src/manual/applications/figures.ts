/** What the page and its chart say about a stored run. */
import type { NodeKind } from '@odradek/interop';
import type { StepResult } from '../../applications/load-program.ts';
import { isHeld } from '../../applications/method.ts';
import type { StoredRun, StoredStep } from '../../applications/stored-run.ts';
import type { Subject } from '../../measuring/measurements.ts';
import { type Spread, spreadOfValues } from '../cells.ts';

export const KINDS: readonly NodeKind[] = ['apache', 'odradek'];
export const KIND_NAMES: Readonly<Record<Subject, string>> = {
  apache: 'Apache Kafka',
  odradek: 'Odradek',
  floor: 'floor',
};

/** A thread that uses this much of a core has no time left for bursts. */
const BUSY_THREAD = 0.8;
/** The same for the machine, of which the kernel's own threads take a part. */
const BUSY_MACHINE = 0.75;

export type Selection = Partial<Omit<StoredStep, 'result'>>;

export function stepsOf(run: StoredRun, wanted: Selection): StoredStep[] {
  const conditions = Object.entries(wanted);
  return run.filter((step) => conditions.every(([key, is]) => Reflect.get(step, key) === is));
}

/** Undefined if the records of any round were late, or the figure was not measured. */
export function spreadOf(
  steps: readonly StoredStep[],
  field: keyof StepResult,
): Spread | undefined {
  const values = steps.flatMap(({ result }) => result?.[field] ?? []);
  if (values.length === 0 || values.length < steps.length) return undefined;
  return spreadOfValues(values);
}

/** The highest rates that the searches of one broker have found. */
export function heldSpread(steps: readonly StoredStep[]): Spread {
  return spreadOfValues(searchesOf(steps).map(heldRate));
}

/** The steps of that search of one broker whose highest rate is the median. */
export function middleSearch(steps: readonly StoredStep[]): StoredStep[] {
  const searches = searchesOf(steps).toSorted((a, b) => heldRate(a) - heldRate(b));
  return searches[Math.floor(searches.length / 2)] ?? [];
}

function searchesOf(steps: readonly StoredStep[]): StoredStep[][] {
  return [...Map.groupBy(steps, ({ search }) => search).values()];
}

/** 0 if no step of the search was held. */
function heldRate(steps: readonly StoredStep[]): number {
  return Math.max(0, ...steps.filter(({ result }) => isHeld(result)).map(({ rate }) => rate));
}

/** What was exhausted in the first step above the held rate, in the middle search. */
export function limitOf(all: readonly StoredStep[], machineCores: number): string {
  const steps = middleSearch(all);
  const held = heldRate(steps);
  const [next] = steps.filter(({ rate }) => rate > held).toSorted((a, b) => a.rate - b.rate);
  if (next?.result === undefined) return 'late records';
  const { brokerCores, clientCores } = next.result;
  const cores = `${brokerCores.toFixed(1)} + ${clientCores.toFixed(1)}`;
  if (next.kind === 'odradek' && brokerCores >= BUSY_THREAD) return `its thread (${cores})`;
  if (brokerCores + clientCores < BUSY_MACHINE * machineCores) return `delays (${cores})`;
  return `${clientCores > brokerCores ? 'the clients' : 'the broker'} (${cores})`;
}
