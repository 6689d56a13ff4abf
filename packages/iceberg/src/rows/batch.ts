/** Consecutive records of one partition, as rows of the table. */

import type { RecordView } from '@odradek/wire/records';
import type { Rows } from '../parquet/rows.ts';
import type { KeyDefaults } from './key-defaults.ts';
import type { KeySynonyms } from './key-synonyms.ts';

export const Action = { write: 0, delete: 1, truncate: 2, skip: 3 } as const;

export interface BadRecord {
  readonly record: RecordView;
  readonly error: Error;
}

export interface Batch {
  /** With the bad ones. */
  readonly records: readonly RecordView[];
  readonly rows: Rows;
  /** For each row. */
  readonly actions: Uint8Array;
  /** They have no row, or one that is skipped. */
  readonly bad: readonly BadRecord[];
  readonly keyRules: KeyRules;
}

/** Which keys are the same although their columns differ. */
export interface KeyRules {
  readonly defaults: KeyDefaults;
  readonly synonyms: KeySynonyms;
}

export const noKeyRules: KeyRules = { defaults: new Map(), synonyms: new Map() };
