/** What the contract needs to know about a connector and the system that it talks to. */
import type { Typed } from '../../data/schema.ts';
import type { Struct } from '../../data/values.ts';
import type { SinkConnector, SourceConnector } from '../../plugin/connector.ts';
import type { Conversion } from '../../plugin/plugin.ts';
import type { Properties } from '../../plugin/settings.ts';
import type { Row, ValueType } from './rows.ts';

/** The table, file, stream or the like that one check works with. */
export interface Place {
  /** New for each check, and made of lower-case letters, digits and `_`. It is also the topic. */
  readonly name: string;
  /** Its rows have `id`, and the field `TYPE_value` for each of these. */
  readonly types: readonly ValueType[];
  /** Aborted when the check ends. */
  readonly signal: AbortSignal;
}

export interface ContractConverter extends Conversion {
  /** The reason, if the format has no such value. */
  leavesOut?(row: Row): string | undefined;
}

type Awaitable<Result> = Result | Promise<Result>;

export interface Subject<CheckId extends string = never> {
  readonly connector: SourceConnector | SinkConnector;
  /** Creates the place, and returns the connector's properties for it. */
  prepare(place: Place): Awaitable<Properties>;
  /** Puts a new, empty place behind the same name. */
  replace?(place: Place): unknown;
  /** Cuts the connector off, but not the subject's own functions. The result ends the outage. */
  interrupt?(place: Place): Awaitable<() => unknown>;
  /** What others share with the connector, such as slots and topics. Results are compared deeply. */
  describe?(place: Place): unknown;
  /** The reason, if the system has no such type or value. */
  leavesOut?(row: Row): string | undefined;
  /** Further converters by name. Values always go through JSON with schemas. */
  readonly converters?: Readonly<Record<string, ContractConverter>>;
  /** The reason for each check that does not apply. */
  readonly exempt?: Readonly<Partial<Record<CheckId, string>>>;
  /** Of the random values; 1 by default. */
  readonly seed?: number;
  /** For each thing that a check waits for; 60,000 by default. */
  readonly timeoutMs?: number;
}

type SharedCheckId =
  'restart' | 'outage' | 'values' | 'misspelt' | 'unsafe' | 'validation' | 'status' | 'trial';
export type SourceCheckId = SharedCheckId | 'crash' | 'shorter' | 'longer';
export type SinkCheckId = SharedCheckId | 'replaced' | 'recreated';

export interface SourceSubject extends Subject<SourceCheckId> {
  readonly connector: SourceConnector;
  /** Adds the rows in this order, without the connector's code. */
  write(place: Place, rows: readonly Row[]): unknown;
  /** Whether `write` ends only while the source runs, as that of a sender to a listener does. */
  readonly listens?: boolean;
  /** The fields of the row in a record; by default its value. Undefined if the record has no row. */
  fieldsOf?(value: unknown): Struct | undefined;
}

export interface SinkSubject extends Subject<SinkCheckId> {
  readonly connector: SinkConnector;
  /** The fields of all rows, read without the connector's code. */
  read(place: Place): Awaitable<readonly Struct[]>;
  /** The value of a row's record, if the sink does not take a struct. */
  valueFor?(row: Row): Typed;
}
