/** The result of a verification. */
import type { Cell } from '../sql/columns.ts';
import type { Copy } from './copy.ts';
import type { Ledger, Pair } from './ledger.ts';

interface Difference {
  readonly type: 'missing' | 'extra' | 'changed';
  readonly key: Readonly<Record<string, Cell>>;
  /** Those that differ, in a changed row. */
  readonly columns?: readonly string[];
}

export interface CopyReport extends Readonly<Record<Difference['type'], number>> {
  readonly copy: string;
  readonly tables: readonly string[];
  /** The rows that the copy should have. */
  readonly rows: number;
  readonly exists: boolean;
  /** The first ones. The counts are of all. */
  readonly differences: readonly Difference[];
  readonly notCompared: readonly string[];
}

export interface Verification {
  readonly copies: readonly CopyReport[];
  /** The tables of which nothing could be compared. */
  readonly notCompared: readonly { readonly table: string; readonly reason: string }[];
  /** The captured tables whose topics the sink does not read. */
  readonly unread: readonly string[];
}

export function differencesOf(
  copy: Copy,
  pairs: ReturnType<Ledger['lasting']>,
  countMax: number,
): Pick<CopyReport, Difference['type'] | 'differences'> {
  const counts = { missing: 0, extra: 0, changed: 0 };
  const differences: Difference[] = [];
  for (const pair of pairs) {
    const difference = differenceOf(copy, pair);
    counts[difference.type]++;
    if (differences.length < countMax) differences.push(difference);
  }
  return { ...counts, differences };
}

function differenceOf(copy: Copy, { key: text, source, target, targets }: Pair): Difference {
  const key = copy.keyOf(text);
  if (target === null) return { type: 'missing', key };
  if (source === null || targets > 1) return { type: 'extra', key };
  return { type: 'changed', key, columns: copy.differingColumns(source, target) };
}
