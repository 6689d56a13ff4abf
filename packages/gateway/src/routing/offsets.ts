/** The response that tells the offset or the error of each record, in the form of Confluent's v2 API. */
import { HttpError, Reply } from '@odradek/rest';
import * as z from 'zod/mini';
import { codes, errorJson, isTemporary } from '../base/errors.ts';
import type { Outcome } from '../records/writer.ts';

const nullableNumber = z.nullable(z.int());

export const offsetsResponse = {
  offsets: z.array(
    z.object({
      partition: nullableNumber,
      offset: nullableNumber,
      error_code: nullableNumber,
      error: z.nullable(z.string()),
    }),
  ),
};

interface Form {
  /** Which records must be written for the status 200. Many senders look at nothing else. */
  readonly needs: 'any' | 'all';
  /** Further members as JSON, each after a comma. */
  readonly more?: string;
}

export function offsetsReply(outcomes: readonly Outcome[], { needs, more = '' }: Form): Reply {
  let offsets = '';
  const errors: HttpError[] = [];
  for (const outcome of outcomes) {
    if (offsets !== '') offsets += ',';
    if (outcome instanceof HttpError) {
      const failure = { error_code: recordCodeOf(outcome), error: outcome.message };
      offsets += JSON.stringify({ partition: null, offset: null, ...failure });
      errors.push(outcome);
    } else
      offsets += `{"partition":${outcome.partition},"offset":${outcome.offset},"error_code":null,"error":null}`;
  }
  const members = `"offsets":[${offsets}]${more}`;
  const [first] = errors;
  if (first === undefined || (needs === 'any' && errors.length < outcomes.length))
    return new Reply(200, `{${members}}`);
  return new Reply(first.status, `${JSON.stringify(errorJson(first)).slice(0, -1)},${members}}`);
}

/** Confluent's clients know four codes for a record, and send it again after `recordRetriable`. */
function recordCodeOf(error: HttpError): number {
  if (error.status === 401) return codes.unauthorized;
  if (error.status === 403) return codes.forbidden;
  // Java's client takes a missing topic or partition for one that may still appear.
  return isTemporary(error) || error.status === 404 ? codes.recordRetriable : codes.recordRefused;
}
