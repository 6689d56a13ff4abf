/** Cuts rows into the messages of a result. The service holds a few for each statement, so these bound its memory. */
import { SqlError, sqlStates } from '../model/sql-error.ts';
import type { Cell } from '../model/types.ts';

export const MESSAGE_SIZE = 1024 * 1024;
const ROW_SIZE_MAX = 32 * 1024 * 1024;

/** No message is empty. */
export function* inMessages(
  rows: Iterable<readonly Cell[]>,
  messageSize = MESSAGE_SIZE,
): Generator<(readonly Cell[])[]> {
  let message: (readonly Cell[])[] = [];
  let size = 0;
  for (const row of rows) {
    const rowSize = sizeOf(row);
    if (rowSize > ROW_SIZE_MAX)
      throw new SqlError(
        sqlStates.limitExceeded,
        `A row of the result is larger than ${ROW_SIZE_MAX / 2 ** 20} MiB. Split it into several rows, or write the result as Parquet.`,
      );
    message.push(row);
    size += rowSize;
    if (size < messageSize) continue;
    yield message;
    [message, size] = [[], 0];
  }
  if (message.length > 0) yield message;
}

function sizeOf(cell: Cell): number {
  if (typeof cell === 'string') return cell.length + 8;
  if (typeof cell !== 'object' || cell === null) return 8;
  return cell.reduce<number>((sum, item) => sum + sizeOf(item), 8);
}
