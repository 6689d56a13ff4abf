/** The API of the pages. Everything is a POST, which the router refuses from other sites. */
import { HttpError, Reply, type RouteRequest } from '@odradek/rest';
import { messageQuery } from '../messages/message.ts';
import type { Operation } from '../operations/operation.ts';
import { operations } from '../operations/operations.ts';
import type { Session } from '../sessions/session.ts';
import { sqlQuery, sqlSteps } from '../sql/answer.ts';
import { cookieOf, loginNeeded } from './login-routes.ts';
import { explained, type Parts, route, throwExplained } from './route.ts';

/** A viewer that stops receiving loses its reader after this time. */
const STALL_MS_MAX = 60_000;

export const apiRoutes = [
  ...Object.entries<Operation<unknown, unknown>>(operations).map(([name, operation]) =>
    route(`POST /api/${name}`, {
      summary: name,
      body: operation.input,
      handle: async ({ body, incoming }, parts) => {
        const session = await parts.sessions.find(cookieOf(incoming, 'session'));
        if (session === undefined) return loginNeeded(parts);
        if (operation.isChange && parts.options.isReadOnly)
          throw new HttpError(403, 'This console is read-only.');
        await parts.sessions.pace(session);
        const result = await operation.run(body, session).catch(throwExplained);
        if (operation.isChange) session.clearCaches();
        return result;
      },
    }),
  ),
  route('POST /api/messages', {
    summary: 'Reads or replays messages, and reports its progress as lines of JSON',
    body: messageQuery,
    handle: (request, parts) =>
      inSteps(request, parts, (session, signal) => {
        if (request.body.replay !== undefined && parts.options.isReadOnly)
          throw new HttpError(403, 'This console is read-only.');
        return parts.readers.read(session, request.body, signal);
      }),
  }),
  route('POST /api/sql', {
    summary: 'Runs a statement, and reports its progress and its answer as lines of JSON',
    body: sqlQuery,
    handle: (request, parts) =>
      inSteps(request, parts, (session, signal) => {
        // A query may compute for minutes without a step. The SQL service limits that time.
        request.incoming.socket.setTimeout(0);
        return sqlSteps(session, request.body, signal);
      }),
  }),
];

/** The signal is aborted when the viewer leaves or signs out. */
async function inSteps(
  { incoming, outgoing }: Pick<RouteRequest, 'incoming' | 'outgoing'>,
  parts: Parts,
  stepsOf: (session: Session, signal: AbortSignal) => AsyncIterable<object>,
): Promise<unknown> {
  const id = cookieOf(incoming, 'session');
  const session = await parts.sessions.find(id);
  if (session === undefined) return loginNeeded(parts);
  await parts.sessions.pace(session);
  if (outgoing.closed) return undefined;
  const gone = new AbortController();
  outgoing.once('close', () => gone.abort());
  incoming.socket.setTimeout(STALL_MS_MAX);
  const steps = stepsOf(session, AbortSignal.any([gone.signal, session.signal]));
  return new Reply(200, jsonLines(whileSignedIn(steps, parts, id)), {
    'content-type': 'application/x-ndjson',
    'x-accel-buffering': 'no',
  });
}

/** An export or a replay can outlast its user. */
async function* whileSignedIn<Step>(
  steps: AsyncIterable<Step>,
  { sessions }: Parts,
  id: string,
): AsyncGenerator<Step> {
  for await (const step of steps) {
    yield step;
    if ((await sessions.find(id)) === undefined)
      throw new HttpError(401, 'Your session has ended. Sign in again.');
  }
}

/** The status has been sent already, so a failure becomes the last line. */
async function* jsonLines(values: AsyncIterable<object>): AsyncGenerator<string> {
  try {
    for await (const value of values) yield `${JSON.stringify(value)}\n`;
  } catch (error) {
    const cause = explained(error);
    yield `${JSON.stringify({ error: cause instanceof Error ? cause.message : String(cause) })}\n`;
  }
}
