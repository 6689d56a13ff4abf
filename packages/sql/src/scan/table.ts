/** A topic as one query sees it. */
import type { Shape } from '../formats/shape.ts';
import type { Extent } from './ranges.ts';

export interface Table {
  readonly topic: string;
  readonly key: PartShape;
  /** The fields of a struct are columns. Any other type is the column `_value`. */
  readonly value: PartShape;
  /** Of the columns that are not declared. */
  readonly source: 'schemas' | 'records';
  readonly declaredColumns: readonly string[];
  readonly maskedFields: readonly string[];
  /** At the start of the query. */
  readonly extent: Extent;
  readonly hasAppendTimes: boolean;
  /** Set if a view writes the topic. `value` then has exactly the view's columns. */
  readonly view?: WrittenView | undefined;
}

export interface WrittenView {
  readonly kind: 'table' | 'stream';
  /** The names of the columns in the keys of its records. */
  readonly key: readonly string[];
  readonly isKeyUnique: boolean;
}

export interface PartShape extends Shape {
  /** Whether bytes that begin like a schema id have one. */
  readonly hasSchemaIds: boolean;
}
