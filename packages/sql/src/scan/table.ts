/** A topic as one query sees it. */
import type { Extent, Shapes } from '@odradek/records';

export interface Table extends Shapes {
  readonly topic: string;
  readonly declaredColumns: readonly string[];
  readonly maskedFields: readonly string[];
  /** If it is set, a masked value fails the query with this message. */
  readonly maskRefusal?: string | undefined;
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
