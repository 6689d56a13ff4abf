/**
 * The stored run, `bench/results.jsonl`. Its first line is the origin of all figures, and each further line has
 * the rounds of one quantity.
 */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  Measurements,
  type Median,
  type Quantity,
  SUBJECTS,
  type Subject,
} from '../measuring/measurements.ts';
import type { Origin } from '../measuring/origin.ts';

export interface StoredFigure extends Quantity {
  /** The arguments of `npm run bench` that have measured it. */
  readonly part: string;
  readonly rounds: Readonly<Partial<Record<Subject, readonly number[]>>>;
}

export interface Results {
  readonly origin: Origin;
  readonly figures: readonly StoredFigure[];
}

const file = join(import.meta.dirname, '../../results.jsonl');
const DIGITS = 4;

export function readResults(): Results | undefined {
  return existsSync(file) ? parseResults(readFileSync(file, 'utf8')) : undefined;
}

export function writeResults(results: Results): void {
  writeFileSync(file, resultsText(results));
}

export function parseResults(text: string): Results {
  const [origin, ...figures] = text
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line));
  return { origin, figures };
}

export function resultsText({ origin, figures }: Results): string {
  return [origin, ...figures].map((line) => `${JSON.stringify(line)}\n`).join('');
}

/** Replaces all figures of a part. */
export function withPart(results: Results, part: string, medians: readonly Median[]): Results {
  const rounded = (value: number): number => Number(value.toPrecision(DIGITS));
  const added = medians.map(({ name, unit, better, rounds }) => {
    const entries = Array.from(rounds, ([subject, values]) => [subject, values.map(rounded)]);
    return { part, name, unit, better, rounds: Object.fromEntries(entries) };
  });
  return { ...results, figures: [...results.figures.filter((one) => one.part !== part), ...added] };
}

export function mediansOf({ figures }: Results): readonly Median[] {
  const all = new Measurements();
  for (const { name, unit, better, rounds } of figures) {
    for (const subject of SUBJECTS) {
      for (const value of rounds[subject] ?? []) all.add(subject, { name, unit, better }, value);
    }
  }
  return all.medians();
}
