/** The single steps of the section "applications" in the stored run. Each is a line of `applications.jsonl`. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Subject } from '../measuring/measurements.ts';
import type { StepResult } from './load-program.ts';
import type { Measurement } from './plan.ts';

export interface StoredStep {
  readonly load: string;
  readonly client: string;
  readonly size: string;
  readonly kind: Subject;
  readonly measurement: Measurement;
  /** The search for the highest rate to which the step belongs, from 1. */
  readonly search?: number | undefined;
  readonly rate: number;
  /** Absent if the records were late. */
  readonly result?: StepResult | undefined;
}

export type StoredRun = readonly StoredStep[];

const file = join(import.meta.dirname, '../../applications.jsonl');

export function readStoredRun(): StoredRun {
  return parseRun(readFileSync(file, 'utf8'));
}

export function clearSteps(): void {
  writeFileSync(file, '');
}

export function storeSteps(steps: readonly StoredStep[]): void {
  writeFileSync(file, runText(withSteps(readStoredRun(), steps)));
}

/** The new steps replace all stored steps of the same case, server and measurement. */
export function withSteps(run: StoredRun, steps: readonly StoredStep[]): StoredRun {
  const keyOf = ({ load, client, size, kind, measurement }: StoredStep): string =>
    [load, client, size, kind, measurement].join();
  const replaced = new Set(steps.map(keyOf));
  return [...run.filter((step) => !replaced.has(keyOf(step))), ...steps];
}

export function parseRun(text: string): StoredRun {
  return text
    .split('\n')
    .filter((line) => line !== '')
    .map((line) => JSON.parse(line));
}

export function runText(run: StoredRun): string {
  const rounded = (_: string, value: unknown): unknown =>
    typeof value === 'number' && !Number.isInteger(value) ? Number(value.toPrecision(3)) : value;
  return run.map((step) => `${JSON.stringify(step, rounded)}\n`).join('');
}
