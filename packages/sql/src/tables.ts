/** `@odradek/sql/tables`: the columns of a topic, and their values. It does not load the engine. */

export { declaredColumnsOf } from './catalog/declarations.ts';
export { sampleOf } from './catalog/sample.ts';
export { type Shapes, shapesOf } from './catalog/table.ts';
export { type ColumnData, INLINE_BYTES_MAX } from './columns/column-data.ts';
export { Misfit } from './columns/misfit.ts';
export { decimalText } from './columns/numerals.ts';
export { changedColumns, UNCHANGED } from './formats/change-events.ts';
export { foldCase, type Hints } from './formats/hints.ts';
export { carriesSchema } from './formats/shape.ts';
export type { Column, SqlType } from './model/types.ts';
export { blocksOf } from './scan/blocks.ts';
export { headersType, type ScanColumn } from './scan/columns.ts';
export { MissingSchema } from './scan/part-reader.ts';
export { extentOf, offsetsAt, type Range } from './scan/ranges.ts';
export { RowBuilder, unreadFields } from './scan/row-builder.ts';
export { writerSchema } from './scan/writers.ts';
