/** A record or row that a view leaves out. The topic of rejections has these as JSON. */
import { type KnownCause, ViewFailure } from '../../model/view-problems.ts';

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

/** `column` is the path of the value that does not fit, if that is the reason. */
export function badRecordError(rejection: Rejection, column = ''): ViewFailure {
  const { message, topic, partition, offset } = rejection;
  const what =
    topic === undefined
      ? 'A row cannot be computed'
      : `The record of ${topic} at partition ${partition}, offset ${offset} cannot be used`;
  const advice =
    topic === undefined
      ? 'CREATE OR REPLACE can'
      : 'CREATE OR REPLACE takes the types that the topic has by now, or that CREATE TABLE declares. It can also';
  return new ViewFailure(
    causeOf(rejection, column),
    `${what}: ${message.replace(/\.$/, '')}. ${advice} change the query, or leave such records out if it has WITH (bad_records = skip).`,
  );
}

function causeOf({ topic, partition, offset }: Rejection, column: string): KnownCause {
  if (topic === undefined || partition === undefined || offset === undefined)
    return { code: 'view.bad-row' };
  const place = { topic, partition, offset };
  if (column === '') return { code: 'view.bad-record', details: place };
  return { code: 'view.value-misfit', details: { ...place, column } };
}
