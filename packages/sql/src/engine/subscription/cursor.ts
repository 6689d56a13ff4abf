/**
 * Where a subscription was after a batch. The subscriber keeps it, so the service stores nothing, and any service
 * can go on. It gives no right: the query is bound and its topics are read as for a new subscription.
 */
import { Buffer } from 'node:buffer';
import { createHash } from 'node:crypto';
import type { Admin } from '@odradek/client';
import { TERM_MAX } from '@odradek/wire/site-model';
import * as z from 'zod/mini';
import { SqlError, sqlStates } from '../../model/sql-error.ts';
import { type Plan, storedText } from '../../views/plan/plan.ts';

const count = z.int().check(z.nonnegative());
const cursorSchema = z.strictObject({
  version: z.literal(1),
  /** From `fingerprintOf`. */
  query: z.string(),
  /** Of the site that was read. After a failover, the same offsets may have other records. */
  term: count.check(z.lte(TERM_MAX)),
  /** What `now()` was. */
  timeMs: count.check(z.lt(2 ** 43)),
  /** Of the rows that the subscriber has, if the query has state. */
  checksum: z.int32(),
  /** For each input of the plan: the id of its topic, and the next offset of each partition. */
  inputs: z.array(z.tuple([z.string(), z.array(count)])),
});

export type Cursor = z.infer<typeof cursorSchema>;

export function cursorText(cursor: Cursor): string {
  return Buffer.from(JSON.stringify(cursor)).toString('base64url');
}

export function parseCursor(text: string, plan: Plan): Cursor {
  const cursor = cursorSchema.safeParse(jsonIn(text)).data;
  if (cursor === undefined)
    throw new SqlError(
      sqlStates.invalidParameter,
      'This is not the cursor of a subscription. Pass it exactly as it came.',
    );
  if (cursor.query !== fingerprintOf(plan) || cursor.inputs.length !== plan.inputs.length)
    throw cannotResume(
      'the cursor is of another query. Its parameters, its time zone, or the columns or masks of its topics may have changed',
    );
  return cursor;
}

/** Equal for plans that compute the same, whenever they were made. */
export function fingerprintOf({ timeZone, inputs, relation, output }: Plan): string {
  const text = storedText([timeZone, inputs.map(({ topic }) => topic), relation, output]);
  return createHash('sha256').update(text).digest('base64url').slice(0, 16);
}

/** Throws if a failover has lost records from before these offsets, which are by partition. */
export async function checkTerm(
  { terms }: Admin,
  { term }: Cursor,
  topic: string,
  offsets: readonly number[],
): Promise<void> {
  if (terms.known(topic) === term) return;
  if (terms.known(topic) < term) throw cannotResume('another site has replaced this one');
  for (const [partition, offset] of offsets.entries())
    if (offset > (await terms.stableEndOf({ topic, partition }, term)))
      throw cannotResume(`a failover has lost records of ${topic}-${partition} that it had read`);
}

export function cannotResume(reason: string): SqlError {
  return new SqlError(
    sqlStates.recordsDeleted,
    `The subscription cannot be resumed, because ${reason}. Discard its rows, and subscribe without a cursor.`,
  );
}

function jsonIn(text: string): unknown {
  try {
    return JSON.parse(Buffer.from(text, 'base64url').toString());
  } catch {
    return undefined;
  }
}
