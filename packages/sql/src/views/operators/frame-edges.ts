/** Where the frames of rows begin and end, as keys of their partition. */
import type { SqlType } from '../../model/types.ts';
import type { SortKey } from '../plan/expression.ts';
import { at, type Edge } from '../plan/relation.ts';
import { AFTER, KeyFormat } from '../state/key-format.ts';
import type { Entry, PartitionRows } from './partition-rows.ts';

/** A frame has the keys from `place` of its start up to that of its end. */
interface Position {
  readonly place: string;
  /** Nothing beyond it changes the frame of this row, nor of one that is further from it. */
  readonly reach: string;
}

/** For one row after the other, without a gap. */
type EdgeWalk = (entry: Entry) => Position;
export type OpenEdge = (rows: PartitionRows) => EdgeWalk;

export function edgeOf(
  edge: Edge,
  side: 'start' | 'end',
  order: readonly SortKey[],
  types: readonly SqlType[],
): OpenEdge {
  const after = side === 'end' ? AFTER : '';
  const exactly = (place: string): Position => ({ place, reach: place });
  switch (edge.type) {
    case 'unbounded':
      return (rows) => () => exactly(rows[side]);
    case 'peers':
      return () =>
        ({ key, start }) =>
          exactly(key.slice(0, start) + after);
    case 'range': {
      const formatOf = (index: number) => new KeyFormat([{ ...at(order, 0), index }], types);
      const [value, reach] = [formatOf(edge.value), formatOf(edge.reach)];
      return (rows) =>
        ({ row }) => ({
          place: rows.start + value.keyOf(row) + after,
          reach: rows.start + reach.keyOf(row) + after,
        });
    }
    case 'rows':
      return (rows) => {
        const next = offsetWalk(rows, edge.offset);
        const beyond = edge.offset < 0 ? rows.start : rows.end;
        return ({ key }) => {
          const found = next(key);
          return exactly(found === undefined ? beyond : found + after);
        };
      };
  }
}

/** Only the first row costs a step for each row of the offset. */
function offsetWalk(rows: PartitionRows, offset: number): (key: string) => string | undefined {
  let found: string | undefined;
  /** How far the offset still is before the first row. */
  let missingCount: number | undefined;
  return (key) => {
    if (missingCount === undefined && offset >= 0)
      [found, missingCount] = [rows.moved(key, offset), 0];
    else if (missingCount === undefined) {
      found = key;
      for (missingCount = -offset; missingCount > 0; missingCount--) {
        const earlier = rows.before(found);
        if (earlier === undefined) break;
        found = earlier;
      }
    } else if (missingCount > 0) missingCount--;
    else found &&= rows.after(found);
    return missingCount > 0 ? undefined : found;
  };
}
