/** What the rules work on. They only read it, and return the entries that are to be appended. */
import type { CompatibilityLevel } from '@odradek/schemas';
import type { Entry, Term } from '../store/entries.ts';
import type { RegistryState } from '../store/state.ts';
import type { SchemaParser } from './schema-parser.ts';

export interface Catalog {
  readonly state: RegistryState;
  readonly parser: SchemaParser;
  /** For subjects whose configs name none. */
  readonly defaultLevel: CompatibilityLevel;
  /** The present term; by default, no standby site has ever taken over. */
  readonly term?: Term;
}

export interface Decision<Result> {
  readonly entries: readonly Entry[];
  /** The answer, once the entries are committed. */
  readonly result: Result;
}
