/**
 * Measured values by name and broker, and their medians.
 *
 * Absolute values depend on the machine and its load. The ratio of two brokers measured alternately
 * is more reliable.
 */
import type { NodeKind } from '@odradek/interop';

export interface Quantity {
  readonly name: string;
  readonly unit: string;
  readonly better: 'higher' | 'lower';
}

/** `floor` is a server that does only what no broker can avoid. */
export type Subject = NodeKind | 'floor';
export const SUBJECTS: readonly Subject[] = ['apache', 'odradek', 'floor'];

export interface Median extends Quantity {
  readonly values: Readonly<Partial<Record<Subject, number>>>;
  /** The value of each round. */
  readonly rounds: ReadonlyMap<Subject, readonly number[]>;
}

export class Measurements {
  readonly #all = new Map<string, Quantity & { readonly rounds: Map<Subject, number[]> }>();

  add(subject: Subject, quantity: Quantity, value: number): void {
    if (!Number.isFinite(value)) return;
    const key = keyOf(quantity);
    const rounds = this.#all.get(key)?.rounds ?? new Map<Subject, number[]>();
    rounds.set(subject, [...(rounds.get(subject) ?? []), value]);
    this.#all.set(key, { ...quantity, rounds });
  }

  medians(): readonly Median[] {
    return [...this.#all.values()].map((one) => {
      const values: Partial<Record<Subject, number>> = {};
      for (const [subject, all] of one.rounds) values[subject] = median(all);
      return { ...one, values };
    });
  }
}

/** Identifies a quantity in the stored run. */
export function keyOf({ name, unit }: Pick<Quantity, 'name' | 'unit'>): string {
  return `${name} [${unit}]`;
}

/** How many times better we are than Apache Kafka. Undefined if only one was measured. */
export function ratioOf({ better, values }: Median): number | undefined {
  const { odradek, apache } = values;
  if (odradek === undefined || apache === undefined || odradek === 0 || apache === 0) return;
  return better === 'higher' ? odradek / apache : apache / odradek;
}

export function median(values: readonly number[]): number {
  const sorted = values.toSorted((left, right) => left - right);
  const middle = Math.floor(sorted.length / 2);
  const upper = sorted[middle] ?? Number.NaN;
  return sorted.length % 2 === 1 ? upper : ((sorted[middle - 1] ?? upper) + upper) / 2;
}

export function percentile(values: readonly number[], share: number): number {
  return values.toSorted((a, b) => a - b)[Math.ceil(share * values.length) - 1] ?? Number.NaN;
}
