/** What the keys and values of a topic are, as one reader sees them. */
import type { KeyEnum } from '../changes/key-enums.ts';
import type { Shape } from '../formats/shape.ts';

export interface Shapes {
  readonly key: PartShape;
  /** The fields of a struct are columns. Any other type is the column `_value`. */
  readonly value: PartShape;
  /** Set if records may outlive their tombstones, since compaction takes two forms of a key for two keys. */
  readonly mayOutliveTombstones?: boolean | undefined;
  readonly keyEnums?: readonly KeyEnum[] | undefined;
  /** Of the columns that are not declared. */
  readonly source: 'schemas' | 'records';
}

export interface PartShape extends Shape {
  /** Whether bytes that begin like a schema id have one. */
  readonly hasSchemaIds: boolean;
  /** Set for keys that are the same if their values are. Otherwise their bytes must be the same. */
  readonly isComparedByValues?: boolean | undefined;
}
