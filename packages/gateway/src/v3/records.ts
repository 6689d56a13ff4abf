/** Producing in the v3 API: one record, a stream of them in one request, or a batch. */
import assert from 'node:assert/strict';
import type { IncomingMessage } from 'node:http';
import { HttpError, isGzipped, Reply } from '@odradek/rest';
import * as z from 'zod/mini';
import { expired } from '../access/tickets.ts';
import { codes, errorJson, httpErrorOf } from '../base/errors.ts';
import { limits } from '../base/limits.ts';
import { topicIn } from '../base/names.ts';
import { keyIn, type RequestKey, requestKeyOf } from '../idempotency/request-key.ts';
import { JsonReader } from '../records/json-reader.ts';
import { ObjectSplitter } from '../records/object-splitter.ts';
import { type GatewayRoute } from '../routing/route.ts';
import { checkRecordCount, writeRecords } from '../routing/write.ts';
import { chunksOf, wholeBodyOf } from './body-stream.ts';
import { encodeRecord, type GivenRecord, readRecord, recordBody } from './record-request.ts';
import { type ClusterContext, clusterRoute } from './resources.ts';

/** A stream on which nothing moves for so long is closed. */
const SILENCE_MS_MAX = 300_000;
const SHORT_BYTES = 16 * 1024;

const written = {
  cluster_id: z.optional(z.string()),
  topic_name: z.optional(z.string()),
  partition_id: z.optional(z.int()),
  offset: z.optional(z.int()),
  timestamp: z.optional(z.string()),
};
const failure = { error_code: z.int(), message: z.optional(z.string()) };

export const recordRoutes: readonly GatewayRoute[] = [
  clusterRoute('POST /topics/:topic/records', {
    summary:
      'Writes a record, or a stream of them. Each gets a line, with error_code 200 if it was written',
    body: recordBody,
    reads: 'stream',
    response: z.looseObject({ ...failure, ...written }),
    async handle({ params, incoming, outgoing }, context) {
      const topic = topicIn(params);
      if (!/^application\/([\w.-]+[+-])?(nd)?json/i.test(incoming.headers['content-type'] ?? ''))
        throw new HttpError(415, 'The Content-Type must be application/json.');
      if (outgoing.closed) return undefined;
      // A short request is over soon, and takes no more memory than any other.
      if (isGzipped(incoming) || !(Number(incoming.headers['content-length']) <= SHORT_BYTES))
        outgoing.once('close', countStream(context));
      incoming.setTimeout(SILENCE_MS_MAX, () => incoming.destroy());
      if (keyIn(incoming) !== undefined) return writeWhole(incoming, context, topic);
      return new Reply(200, resultLines(incoming, context, topic));
    },
  }),
  clusterRoute('POST /topics/:topic/records::batch', {
    summary: 'Writes records, and tells the successes and failures by their ids',
    body: z.strictObject({ entries: z.array(z.required(recordBody, { id: true })) }),
    reads: 'bytes',
    response: z.object({
      successes: z.array(z.looseObject({ id: z.string(), ...written })),
      failures: z.array(z.object({ id: z.string(), ...failure })),
    }),
    async handle({ params, bytes, incoming }, context) {
      const entries = readEntries(JsonReader.ofBody(bytes));
      const results = await writeAll(
        context,
        topicIn(params),
        entries,
        requestKeyOf(incoming, bytes),
      );
      const idOf = (index: number) => ({ id: entries[index]?.['id'] });
      return Reply.json(207, {
        successes: results.flatMap((each, index) =>
          each instanceof HttpError ? [] : { ...idOf(index), ...each },
        ),
        failures: results.flatMap((each, index) =>
          each instanceof HttpError ? { ...idOf(index), ...shownError(each) } : [],
        ),
      });
    },
  }),
];

/** Returns what takes it off the count again. Throws 429. */
function countStream({ shared: { counts }, session }: ClusterContext): () => void {
  if (counts.produceStreams >= limits.produceStreams)
    throw new HttpError(
      codes.tooMany,
      `This gateway has ${limits.produceStreams} streams of records, which is its limit. Try again later.`,
    );
  const add = (count: number): void => {
    counts.produceStreams += count;
    session.holdCount += count;
  };
  add(1);
  return () => add(-1);
}

/** What has arrived is written before more is read, which keeps the order, and slows a sender that is too fast. */
async function* resultLines(
  incoming: IncomingMessage,
  context: ClusterContext,
  topic: string,
): AsyncGenerator<string, void> {
  const { expiresAtMs = Infinity } = context.user;
  const splitter = new ObjectSplitter();
  const records: (GivenRecord | HttpError)[] = [];
  const flush = async (): Promise<string> => {
    const results = await writeAll(context, topic, records.splice(0));
    return results.map(lineOf).join('');
  };
  let count = 0;
  try {
    for await (const chunk of chunksOf(incoming)) {
      if (Date.now() >= expiresAtMs) throw expired();
      context.session.signal.throwIfAborted();
      for (const bytes of splitter.split(chunk)) records.push(recordIn(bytes));
      count += records.length;
      if (records.length > 0) yield await flush();
    }
    splitter.expectEnd();
    if (count === 0) throw new HttpError(codes.invalidPayload, 'The body has no record.');
  } catch (error) {
    if (!(error instanceof HttpError)) throw error;
    records.push(new HttpError(error.code, `${error.message} Nothing further is read.`));
    incoming.resume();
    yield await flush();
  }
}

/** An idempotency key stands for a whole request, so nothing is written before its end. */
async function writeWhole(
  incoming: IncomingMessage,
  context: ClusterContext,
  topic: string,
): Promise<Reply> {
  const body = await wholeBodyOf(incoming);
  if (Date.now() >= (context.user.expiresAtMs ?? Infinity)) throw expired();
  const splitter = new ObjectSplitter();
  const records: (GivenRecord | HttpError)[] = [];
  for (const bytes of splitter.split(body)) checkRecordCount(records.push(recordIn(bytes)));
  splitter.expectEnd();
  if (records.length === 0) throw new HttpError(codes.invalidPayload, 'The body has no record.');
  const results = await writeAll(context, topic, records, requestKeyOf(incoming, body));
  const failure = results.find((each) => each instanceof HttpError);
  return new Reply(failure?.status ?? 200, results.map(lineOf).join(''));
}

function recordIn(bytes: Buffer): GivenRecord | HttpError {
  try {
    return readRecord(JsonReader.ofBody(bytes));
  } catch (error) {
    return httpErrorOf(error);
  }
}

function readEntries(reader: JsonReader): GivenRecord[] {
  const entries: GivenRecord[] = [];
  for (let more = reader.enterObject('The body'); more; more = reader.hasMoreMembers()) {
    const name = reader.name(['entries'], 'The body');
    for (let more = reader.enterArray(name); more; more = reader.hasMoreItems())
      checkRecordCount(entries.push(readRecord(reader)));
  }
  reader.expectEnd();
  const ids = new Set(entries.flatMap(({ id }) => (typeof id === 'string' ? id : [])));
  if (entries.length > 0 && ids.size === entries.length) return entries;
  throw new HttpError(
    codes.invalidBatch,
    'A batch needs entries, each with a string of its own as id.',
  );
}

async function writeAll(
  context: ClusterContext,
  topic: string,
  given: readonly (GivenRecord | HttpError)[],
  key?: RequestKey,
): Promise<(object | HttpError)[]> {
  const { session, shared, cluster } = context;
  const encoded = await Promise.all(
    given.map(async (each) =>
      each instanceof HttpError ? each : encodeRecord(session, topic, each).catch(httpErrorOf),
    ),
  );
  // A repeat must have the same batches, also if the registry was unavailable for only one attempt.
  const mistake = key && encoded.find((each) => each instanceof HttpError);
  if (mistake !== undefined) throw mistake;
  const records = encoded.flatMap((each) => (each instanceof HttpError ? [] : each.record));
  const outcomes = await writeRecords(context, records, key);
  shared.counts.failedRecords += given.length - records.length;
  const inOrder = outcomes.values();
  return encoded.map((each) => {
    if (each instanceof HttpError) return each;
    const { value: outcome } = inOrder.next();
    assert.ok(outcome !== undefined, 'each record has an outcome');
    if (outcome instanceof HttpError) return outcome;
    return {
      cluster_id: cluster.clusterId,
      topic_name: topic,
      partition_id: outcome.partition,
      offset: outcome.offset,
      timestamp: new Date(outcome.timestamp).toISOString(),
      ...each.parts,
    };
  });
}

function lineOf(result: object | HttpError): string {
  const json = result instanceof HttpError ? shownError(result) : { error_code: 200, ...result };
  return `${JSON.stringify(json)}\r\n`;
}

/** Here clients compare `error_code` with statuses of HTTP. */
function shownError(error: HttpError) {
  return { ...errorJson(error), error_code: error.status };
}
