/** A record or row that a view leaves out. The topic of rejections has these as JSON. */
import { SqlError, sqlStates } from '../../model/sql-error.ts';

export interface Place {
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
}

/** It only points at the record, whose content is for those who may read its topic. A computed row has no place. */
export interface Rejection extends Partial<Place> {
  readonly reason: 'late' | 'bad';
  readonly message: string;
}

export function badRecordError({ message, topic, partition, offset }: Rejection): SqlError {
  const what =
    topic === undefined
      ? 'A row cannot be computed'
      : `The record of ${topic} at partition ${partition}, offset ${offset} cannot be used`;
  const advice =
    topic === undefined
      ? 'CREATE OR REPLACE can'
      : 'CREATE OR REPLACE takes the types that the topic has by now, or that CREATE TABLE declares. It can also';
  return new SqlError(
    sqlStates.badRecord,
    `${what}: ${message.replace(/\.$/, '')}. ${advice} change the query, or leave such records out if it has WITH (bad_records = skip).`,
  );
}
