/** The key by which a row of one side of a join finds those of the other. */
import { type AsofJoin, type Join, typesOf } from '../plan/relation.ts';
import { KeyFormat } from '../state/key-format.ts';
import type { Row } from '../values/value.ts';

/** The function returns `undefined` for a row that can match nothing. */
export function joinKeyOf(
  join: Join | AsofJoin,
  side: 'left' | 'right',
): (row: Row) => string | undefined {
  const format = new KeyFormat(
    join.keys.map((key) => key[side]),
    typesOf(join[side]),
  );
  const required = join.keys.filter(({ matchesNull }) => !matchesNull).map((key) => key[side]);
  return (row) => {
    for (const index of required) if (row[index] === null) return undefined;
    return format.keyOf(row);
  };
}

/** Stands for one side where the other has no match. */
export function nullsOf(join: Join | AsofJoin, side: 'left' | 'right'): Row {
  return typesOf(join[side]).map(() => null);
}
