/** `@odradek/sql/tables`: the released names of what is now in `@odradek/records`. */
import { blocksOf as fetchBlocks, ScanError } from '@odradek/records';
import { sqlErrorOf } from './model/failure.ts';

export {
  type Column,
  type ColumnData,
  carriesSchema,
  changedColumns,
  decimalText,
  declaredColumnsOf,
  extentOf,
  foldCase,
  type Hints,
  headersType,
  INLINE_BYTES_MAX,
  Misfit,
  MissingSchema,
  offsetsAt,
  type Range,
  RowBuilder,
  type ScanColumn,
  type Shapes,
  type SqlType,
  sampleOf,
  shapesOf,
  UNCHANGED,
  unreadFields,
  writerSchema,
} from '@odradek/records';

/** It fails with a `SqlError`, as it was released. */
export async function* blocksOf(
  ...given: Parameters<typeof fetchBlocks>
): ReturnType<typeof fetchBlocks> {
  try {
    yield* fetchBlocks(...given);
  } catch (error) {
    throw error instanceof ScanError ? sqlErrorOf(error) : error;
  }
}
