/**
 * The run of the section "applications" that the manual is generated from. The first line of
 * `applications.jsonl` describes it, and each further one is a step.
 */
import { appendFileSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { NodeKind } from '@odradek/interop';
import { type HistoryEntry, historyEntry } from '../measuring/history.ts';
import type { StepResult } from './load-program.ts';

export interface StoredStep {
  readonly load: string;
  readonly client: string;
  readonly size: string;
  readonly kind: NodeKind;
  readonly measurement: 'fixed' | 'sustained';
  readonly rate: number;
  /** Absent if the records were late. */
  readonly result?: StepResult | undefined;
}

export interface StoredRun extends Omit<HistoryEntry, 'medians'> {
  readonly steps: readonly StoredStep[];
}

const file = join(import.meta.dirname, '../../applications.jsonl');

/** Replaces the stored run. */
export function beginStoredRun(of: { readonly divisor: number; readonly rounds: number }): void {
  const { medians: _, ...head } = historyEntry([], of);
  writeFileSync(file, `${JSON.stringify(head)}\n`);
}

export function storeStep(step: StoredStep): void {
  const rounded = (_: string, value: unknown): unknown =>
    typeof value === 'number' && !Number.isInteger(value) ? Number(value.toPrecision(3)) : value;
  appendFileSync(file, `${JSON.stringify(step, rounded)}\n`);
}

export function readStoredRun(): StoredRun {
  const [head = '', ...steps] = readFileSync(file, 'utf8').trimEnd().split('\n');
  const described: Omit<StoredRun, 'steps'> = JSON.parse(head);
  return { ...described, steps: steps.map((line): StoredStep => JSON.parse(line)) };
}
