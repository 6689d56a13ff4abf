/** What a query says about a record that does not fit its columns. */
import type { Misfit } from '@odradek/records';
import { SqlError, sqlStates } from '../model/sql-error.ts';
import type { Table } from './table.ts';

interface BadRecord {
  readonly table: Pick<Table, 'topic' | 'maskedFields'>;
  readonly partition: number;
  readonly offset: number;
  readonly misfit: Misfit;
}

export function badRecordText({ table, partition, offset, misfit }: BadRecord): string {
  const { path, reason, found } = misfit;
  const quotation = found === undefined || table.maskedFields.length > 0 ? '' : ` (${found})`;
  return `partition ${partition}, offset ${offset}: ${path && `${path}: `}${reason}${quotation}`;
}

export function badRecordError(bad: BadRecord): SqlError {
  return new SqlError(
    sqlStates.badRecord,
    `A record of ${bad.table.topic} does not fit, at ${badRecordText(bad)}. ${bad.misfit.path && 'CREATE TABLE can give that column another type. '}raw() shows the record, and --skip-bad-records or SET bad_records = skip leaves such records out.`,
  );
}
