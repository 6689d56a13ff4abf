/**
 * The run of the section "applications" that the manual is generated from. It can be made in parts. In
 * `applications.jsonl`, a line that describes a part is followed by a line for each of its steps.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Subject } from '../measuring/measurements.ts';
import type { Origin } from '../measuring/origin.ts';
import type { StepResult } from './load-program.ts';
import type { Measurement } from './plan.ts';

export interface StoredStep {
  readonly load: string;
  readonly client: string;
  readonly size: string;
  readonly kind: Subject;
  readonly measurement: Measurement;
  readonly rate: number;
  /** Absent if the records were late. */
  readonly result?: StepResult | undefined;
}

export interface PartHead extends Origin {
  readonly divisor: number;
  readonly rounds: number;
  /** Absent if they ran one after the other. */
  readonly clustersTakeTurns?: true;
}

export interface StoredPart extends PartHead {
  readonly steps: readonly StoredStep[];
}

/** From the oldest part to the newest. */
export type StoredRun = readonly StoredPart[];

const file = join(import.meta.dirname, '../../applications.jsonl');

export function newPartHead(
  origin: Origin,
  { divisor, rounds }: Pick<PartHead, 'divisor' | 'rounds'>,
): PartHead {
  return { ...origin, at: new Date().toISOString(), divisor, rounds, clustersTakeTurns: true };
}

export function readStoredRun(): StoredRun {
  return parseRun(readFileSync(file, 'utf8'));
}

export function clearSteps(): void {
  writeFileSync(file, '');
}

export function storeSteps(head: PartHead, steps: readonly StoredStep[]): void {
  writeFileSync(file, runText(withSteps(readStoredRun(), head, steps)));
}

/** Adds steps to a part. They replace all stored steps of the same case, server and measurement. */
export function withSteps(run: StoredRun, head: PartHead, steps: readonly StoredStep[]): StoredRun {
  const keyOf = ({ load, client, size, kind, measurement }: StoredStep): string =>
    [load, client, size, kind, measurement].join();
  const replaced = new Set(steps.map(keyOf));
  const parts = run.some(({ at }) => at === head.at) ? run : [...run, { ...head, steps: [] }];
  return parts
    .map((part) => {
      const kept = part.steps.filter((step) => !replaced.has(keyOf(step)));
      return { ...part, steps: part.at === head.at ? [...kept, ...steps] : kept };
    })
    .filter((part) => part.steps.length > 0);
}

export function parseRun(text: string): StoredRun {
  const parts: (PartHead & { readonly steps: StoredStep[] })[] = [];
  for (const line of text.split('\n').filter((each) => each !== '')) {
    const parsed: PartHead | StoredStep = JSON.parse(line);
    if ('load' in parsed) parts.at(-1)?.steps.push(parsed);
    else parts.push({ ...parsed, steps: [] });
  }
  return parts;
}

export function runText(run: StoredRun): string {
  const rounded = (_: string, value: unknown): unknown =>
    typeof value === 'number' && !Number.isInteger(value) ? Number(value.toPrecision(3)) : value;
  return run
    .flatMap(({ steps, ...head }) => [head, ...steps])
    .map((line) => `${JSON.stringify(line, rounded)}\n`)
    .join('');
}
