/** `@odradek/records`: what the bytes of a record mean, for every service that reads them. */

export { changesOf, draftOfType, typeChangeOf } from './changes/comparison.ts';
export {
  type ColumnPath,
  columnPathOf,
  MissingField,
  missingAmong,
  type NeededFields,
} from './changes/following.ts';
export type { KeyEnum } from './changes/key-enums.ts';
export { TOMBSTONES_KEPT_MS, tombstoneLifeMsOf } from './changes/key-forms.ts';
export {
  type Builder,
  buffersOf,
  builderOf,
  type FixedBuilder,
  type ListBuilder,
} from './columns/builder.ts';
export { type ColumnData, INLINE_BYTES_MAX } from './columns/column-data.ts';
export { daysOf, durationText } from './columns/iso-times.ts';
export { Misfit } from './columns/misfit.ts';
export { decimalText } from './columns/numerals.ts';
export { avroDecoder } from './formats/avro/reader.ts';
export { changedColumns, declaredPlaceholderOf, UNCHANGED } from './formats/change-events.ts';
export { JSON_TEXT } from './formats/connect/logical-types.ts';
export type { Draft } from './formats/draft.ts';
export { foldCase, type Hints, withOtherNames } from './formats/hints.ts';
export { fromJsonText } from './formats/json/reader.ts';
export { isJson } from './formats/json/scanner.ts';
export { carriesSchema, type Shape, valueShape } from './formats/shape.ts';
export type { Column, SqlType } from './model/types.ts';
export { blocksOf, ScanError } from './scan/blocks.ts';
export {
  headersType,
  keyColumnOf,
  type ScanColumn,
  scanColumns,
  unusedName,
} from './scan/columns.ts';
export { MissingSchema } from './scan/part-reader.ts';
export {
  type Extent,
  extentOf,
  extentsOf,
  offsetCount,
  offsetsAt,
  type Range,
} from './scan/ranges.ts';
export { RowBuilder, unreadFields } from './scan/row-builder.ts';
export type { PartShape, Shapes } from './scan/shapes.ts';
export { ID_BYTES, writerSchema } from './scan/writers.ts';
export { CATALOG_TOPIC, declaredColumnsOf, storedKey, storedTable } from './topics/declarations.ts';
export { declaredRow } from './topics/declared-columns.ts';
export { KeyKinds } from './topics/key-kinds.ts';
export { type Sample, sampleOf, samplesOf } from './topics/sample.ts';
export { shapesOf } from './topics/shapes.ts';
