/** The rows of one input of a join, by key and then by time, and the times at which they expire. */
import type { SqlType } from '../../model/types.ts';
import type { JoinKey } from '../plan/relation.ts';
import { Bag } from '../state/bag.ts';
import { KeyFormat } from '../state/key-format.ts';
import type { Budget, Table } from '../state/tables.ts';
import type { Row } from '../values/value.ts';
import type { Context } from './operator.ts';

export class JoinSide {
  readonly rows: Bag;
  /** Stands for this side where the other has no match. */
  readonly nulls: Row;
  /** The time and then the key. The value is the time once more, as it cannot be told from the key. */
  readonly #timers: Table;
  readonly #format: KeyFormat;
  readonly #required: readonly number[];

  constructor(
    side: 'left' | 'right',
    keys: readonly JoinKey[],
    types: readonly SqlType[],
    context: Context,
  ) {
    this.rows = new Bag(context.openTable());
    this.#timers = context.openTable();
    this.nulls = types.map(() => null);
    this.#format = new KeyFormat(
      keys.map((key) => key[side]),
      types,
    );
    this.#required = keys.filter(({ matchesNull }) => !matchesNull).map((key) => key[side]);
  }

  /** `undefined` if the row can match nothing. */
  keyOf(row: Row): string | undefined {
    for (const index of this.#required) if (row[index] === null) return undefined;
    return this.#format.keyOf(row);
  }

  setTimer(key: string, time: string): void {
    this.#timers.put(time + key, time);
  }

  /** `forget` returns false if the budget has ended. */
  expire(end: string, budget: Budget, forget: (key: string, time: string) => boolean): boolean {
    return this.#timers.deleteRange('', end, budget, (timer) => {
      const time = this.#timers.get(timer) ?? '';
      return forget(timer.slice(time.length), time);
    });
  }
}
