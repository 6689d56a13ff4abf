/** The service's HTTP API. */
import { Buffer } from 'node:buffer';
import {
  addressOf,
  type HttpService,
  parseLogin,
  Reply,
  type RouteRequest,
  Router,
  routeFor,
} from '@odradek/rest';
import type { Report } from '@odradek/world';
import { familyText } from '@odradek/world/text/prometheus';
import type { QueryEvent } from '../model/events.ts';
import type { Session, Sessions, StatementOptions, Summary } from '../model/session.ts';
import { type Failure, SqlError, type SqlState, sqlStates } from '../model/sql-error.ts';
import { viewMetrics } from '../model/view-metrics.ts';
import { type EventSink, eventStream } from './event-stream.ts';
import { lookUpBody, type QueryBody, queryBody } from './query-body.ts';

interface Parts {
  readonly sessions: Sessions;
  readonly report: Report;
}

/** Any other error is 400. */
const statuses: Partial<Record<SqlState, number>> = {
  [sqlStates.invalidLogin]: 401,
  [sqlStates.notPermitted]: 403,
  [sqlStates.internalError]: 500,
  [sqlStates.connectionFailure]: 503,
  [sqlStates.tooBusy]: 503,
  [sqlStates.shutdown]: 503,
};

const route = routeFor<Parts>();

const routes = [
  route('GET /tables', {
    summary: 'Lists the topics that the user may read',
    handle: (request, parts) =>
      inSession(request, parts, (session, signal) => session.tables(signal)),
  }),
  route('GET /views', {
    summary: 'Describes the materialized views and streams whose topics the user may read',
    handle: (request, parts) => inSession(request, parts, (session) => session.views()),
  }),
  route('GET /metrics', {
    summary: 'Returns the metrics of those views for Prometheus',
    handle: (request, parts) => inSession(request, parts, metricsOf),
  }),
  route('POST /views/lookup', {
    summary: "For other SQL services: reads keys of a view from this service's worker",
    body: lookUpBody,
    handle: (request, parts) =>
      inSession(request, parts, (session) => session.lookUp(request.body)),
  }),
  route('POST /query', {
    summary: 'Runs one statement',
    body: queryBody,
    handle: (request, parts) =>
      inSession(request, parts, (session, signal) =>
        answer(session, request.body, signal, parts.report),
      ),
  }),
];

export function httpApi(parts: Parts): HttpService['handle'] {
  return new Router({ routes, service: parts, report: parts.report }).handle;
}

/** The signal is aborted when the client leaves. */
async function inSession(
  { incoming, outgoing }: RouteRequest,
  { sessions, report }: Parts,
  work: (session: Session, signal: AbortSignal) => Promise<unknown>,
): Promise<unknown> {
  const gone = new AbortController();
  const cancel = (): void => gone.abort(new SqlError(sqlStates.canceled, 'The client has left.'));
  if (outgoing.closed) cancel();
  else outgoing.once('close', cancel);
  try {
    const login = parseLogin(incoming.headers.authorization ?? '');
    const session = await sessions.open({ login, address: addressOf(incoming) });
    gone.signal.throwIfAborted();
    return await work(session, gone.signal);
  } catch (error) {
    const failure = failureOf(error, report);
    const status = statuses[failure.code] ?? 400;
    const challenge = { 'www-authenticate': 'Basic realm="Odradek", charset="UTF-8"' };
    return Reply.json(status, { error_code: status, ...failure }, status === 401 ? challenge : {});
  }
}

async function metricsOf(session: Session): Promise<Reply> {
  const texts = viewMetrics(await session.views()).map(({ name, type, samples }) =>
    familyText(name, type, samples()),
  );
  const headers = { 'content-type': 'text/plain; version=0.0.4; charset=utf-8' };
  return new Reply(200, texts.join(''), headers);
}

async function answer(
  session: Session,
  { statement, format = 'rows', parameters, ...rest }: QueryBody,
  signal: AbortSignal,
  report: Report,
): Promise<Reply> {
  const options: StatementOptions = {
    ...rest,
    parameters: parameters?.map((each) =>
      each === null || typeof each === 'string' ? { text: each } : each,
    ),
    signal,
  };
  if (format === 'parquet') return parquetFile(session, statement, options);
  const work = async (sink: EventSink): Promise<void> => {
    const watched = { ...options, onProgress: sink.onProgress, onWarning: sink.onWarning };
    if (format === 'parquet-base64')
      return sendAll(sink, [], session.parquet(statement, watched), parquetEvent);
    const cursors: string[] = [];
    const onCursor = (cursor: string) => void cursors.push(cursor);
    const { command, columns, batches } = await session.run(statement, { ...watched, onCursor });
    const first = [{ type: 'columns', command, columns }] as const;
    return sendAll(sink, first, batches, (rows) => ({ type: 'rows', rows, cursor: cursors.pop() }));
  };
  const lines = await eventStream(work, (error) => failureOf(error, report), signal);
  // The second header asks nginx to pass each line on at once.
  const headers = { 'content-type': 'application/x-ndjson', 'x-accel-buffering': 'no' };
  return new Reply(200, lines, headers);
}

async function sendAll<Piece>(
  sink: EventSink,
  first: readonly QueryEvent[],
  pieces: AsyncIterator<Piece, Summary>,
  eventOf: (piece: Piece) => QueryEvent,
): Promise<void> {
  try {
    for (const event of first) await sink.send(event);
    for (;;) {
      const next = await pieces.next();
      if (next.done) return await sink.send({ type: 'summary', ...next.value });
      await sink.send(eventOf(next.value));
    }
  } finally {
    await pieces.return?.();
  }
}

function parquetEvent({ buffer, byteOffset, length }: Uint8Array): QueryEvent {
  return { type: 'parquet', base64: Buffer.from(buffer, byteOffset, length).toString('base64') };
}

/** After a failure in its middle, the connection is closed before the body has ended. */
async function parquetFile(
  session: Session,
  statement: string,
  options: StatementOptions,
): Promise<Reply> {
  if (options.badRecords === 'skip')
    throw new SqlError(
      sqlStates.invalidParameter,
      'A Parquet file cannot tell how many records were skipped. Use the format parquet-base64, which ends with a summary.',
    );
  const pieces: AsyncGenerator<Uint8Array, unknown> = session.parquet(statement, options);
  const first = await pieces.next();
  async function* all(): AsyncGenerator<Uint8Array> {
    try {
      if (!first.done) yield first.value;
      yield* pieces;
    } finally {
      await pieces.return(undefined);
    }
  }
  return new Reply(200, all(), { 'content-type': 'application/vnd.apache.parquet' });
}

function failureOf(error: unknown, report: Report): Failure {
  if (error instanceof SqlError)
    return { code: error.code, message: error.message, position: error.position };
  report.error('an SQL request failed', {
    error: error instanceof Error ? error.stack : String(error),
  });
  return {
    code: sqlStates.internalError,
    message: "The SQL service failed. See the server's log.",
  };
}
