/** What a change capture needs from a database. */

import type { Position, SourceRecord, SourceTask, Struct } from '@odradek/connect';
import type { Rows } from '../sql/columns.ts';
import type { Feed } from './feed.ts';
import type { Matcher, SpaceKind } from './filters.ts';
import type { KeyRange } from './key-range.ts';
import type { SnapshotRequest } from './remedies.ts';
import type { CaptureConfig } from './settings.ts';
import type { TableEvents } from './table-events.ts';
import type { TableModel } from './table-model.ts';
import type { TableState, TableStates } from './table-states.ts';

export type CaptureTask = SourceTask<CaptureConfig>;

export interface ChangeLog {
  readonly spaceKind: SpaceKind;
  /** Tells this log from that of another server or database. Offsets have it as `origin`. */
  readonly origin: string;
  /** The log notes there what it shows of whole tables. */
  readonly states: TableStates;
  /** Where to go on after a stored offset, which may be Debezium's, or why that is impossible. */
  resume(offset: Position): Promise<{ readonly from: Position } | { readonly lost: string }>;
  /** Fixes what `snapshot` sees. Returns an offset from which the log has all later changes. */
  begin(): Promise<Position>;
  /** Whether that offset is where an earlier reader has stopped, so that no change is missing. */
  readonly followsEarlierReader?: boolean;
  /** With `wasRead`, a later attempt can go on, so this one locks one table at a time and gives way to migrations. */
  snapshot(wasRead?: (table: string) => boolean): AsyncIterable<TableRows>;
  /** Ends what `begin` began, and makes the log have the tables that match by now. */
  refresh(): Promise<void>;
  /** Those that are captured now. */
  tables(): Promise<readonly CapturedTable[]>;
  /** The names of those that matched the lists at that time, but whose changes the log lacks. */
  readonly unlogged?: readonly string[];
  /** Likewise, but only their names are in the way, as with changes that the log has under other names. */
  readonly misnamed?: readonly string[];
  /** Those whose changes are captured under the names of their partitions, or of their partitioned table. */
  readonly represented?: readonly string[];
  /** What the catalog says about these tables. */
  observe(): Promise<Observation>;
  /** One of them as it is now. */
  describe(table: CapturedTable): Promise<TableEvents | undefined>;
  /** What to do about an entry of `table.include.list` that matches none of them. */
  adviceFor(entry: Matcher): Promise<string>;
  /** Puts the changes into the feed, and yields the offset after them, also when there were none. */
  changes(from: Position, feed: Feed): AsyncIterable<Position>;
  /**
   * The next rows of a table by its key, or all rows if it has none. They include every change that
   * the feed has got. Undefined while other transactions are in the way.
   */
  chunk(request: ChunkRequest): Promise<Chunk | undefined>;
  /** Returns a function that tells whether `changes` has come to where the log ends now. */
  markEnd(): Promise<() => boolean>;
  execute(statement: string): Promise<void>;
}

export interface CapturedTable {
  readonly space: string;
  readonly table: string;
  /** Both, with a dot between them. */
  readonly name: string;
  /** If the log has the table only since it was added: changes each time that it is. */
  readonly membership?: string | undefined;
  /** Stays the same through a rename, where the log has no statements. */
  readonly oid?: number;
}

export interface Observation {
  /** A table may be missing here if the log shows that it has not changed. */
  readonly models: ReadonlyMap<string, TableModel>;
  /** Those that were captured, and are not now. */
  readonly absent: readonly string[];
  /** Where ids grow: the highest of any table. */
  readonly newest?: number;
  /** Where the log has statements: it has those of all these changes before this place. */
  readonly logEnd?: TableState['learnedAt'];
}

export interface TableRows {
  readonly events: TableEvents;
  readonly source: Struct;
  /** Records that come before the rows. */
  readonly preface?: readonly SourceRecord[];
  readonly batches: AsyncIterable<{ readonly rows: Rows }> | readonly { readonly rows: Rows }[];
}

export interface ChunkRequest extends Omit<SnapshotRequest, 'table'> {
  readonly table: CapturedTable;
  readonly range?: KeyRange | undefined;
}

export interface Chunk extends TableRows {
  /** Undefined at the end of the table. */
  readonly rest: KeyRange | undefined;
}

export interface Batch {
  readonly records: SourceRecord[];
  /** Where to go on after them. */
  readonly offset: Position;
}
