/** Task queues on share groups. Any gateway takes each request, and passes it on to the queue's owner. */
import { HttpError, isForwarded, Reply, type RouteRequest } from '@odradek/rest';
import * as z from 'zod/mini';
import { errorJson, httpErrorOf } from '../base/errors.ts';
import { topicIn } from '../base/names.ts';
import { Wait } from '../base/waiting.ts';
import { gatewayOf, outcomes, Queue, unknownReceipt } from '../consumers/queue.ts';
import { ownFormats, recordSchema } from '../records/decoders.ts';
import { jsonOf } from '../routing/peers.ts';
import {
  between,
  type Context,
  type GatewayRoute,
  oneOf,
  route,
  timeout,
} from '../routing/route.ts';

const COUNT_MAX = 500;
/** A worker that does not wait would never get the records that were fetched for it. */
const TIMEOUT_MS_MIN = 500;
const TIMEOUT_MS_DEFAULT = 20_000;

const acknowledgement = z.strictObject({
  receipt: z.string(),
  outcome: z.optional(z.enum(outcomes)),
});
const failure = z.object({ receipt: z.string(), error_code: z.int(), message: z.string() });
const failures = z.object({ failures: z.array(failure) });

type Request = RouteRequest<'topic' | 'group'>;
type Acknowledgement = z.output<typeof acknowledgement>;
type Failure = z.output<typeof failure>;

export const queueRoutes: readonly GatewayRoute[] = [
  route('POST /topics/:topic/queues/:group/receive', {
    summary: 'Locks tasks for the caller, and returns them with receipts',
    query: {
      limit: between(1, COUNT_MAX),
      timeout,
      format: oneOf(ownFormats),
    },
    response: z.object({
      records: z.array(z.extend(recordSchema, { receipt: z.string(), delivery_count: z.int() })),
      lock_ms: z.int(),
    }),
    handle(request, { shared, session }) {
      const { params, query } = request;
      const name = [topicIn(params), params.group];
      // One member for all workers saves fetches, and serves them in the order in which they come.
      return shared.peers.atOwner(name, request, async () => {
        const create = () => new Queue(session, params, shared.peers.id);
        const queue = shared.queues.findOrAdd(session, name, create);
        await queue.ready;
        const timeoutMs = Math.max(query.timeout ?? TIMEOUT_MS_DEFAULT, TIMEOUT_MS_MIN);
        using wait = new Wait(request, timeoutMs);
        const tasks = await queue.receive(query.limit ?? 1, query.format ?? 'auto', wait);
        return new Reply(200, `{"records":[${tasks.join(',')}],"lock_ms":${queue.lockMs}}`);
      });
    },
  }),
  route('POST /topics/:topic/queues/:group/acknowledge', {
    summary:
      'Accepts, releases or rejects tasks, or renews their locks. Status 409 lists those that failed',
    body: z.strictObject({ acknowledgements: z.array(acknowledgement).check(z.maxLength(10_000)) }),
    response: failures,
    async handle(request, context) {
      const { acknowledgements: all } = request.body;
      const byGateway = Map.groupBy(all, ({ receipt }) => gatewayOf(receipt));
      const results = await Promise.all(
        Array.from(byGateway, ([id, some]) =>
          id === context.shared.peers.id || isForwarded(request)
            ? acknowledgeHere(request, context, some)
            : acknowledgeAt(id, request, context, some),
        ),
      );
      const failed = results.flat();
      const [first] = failed;
      if (first === undefined) return { failures: [] };
      const message = `${failed.length} of ${all.length} failed. The first: ${first.message}`;
      return Reply.json(409, { error_code: unknownReceipt().code, message, failures: failed });
    },
  }),
];

async function acknowledgeHere(
  { params }: Request,
  { shared, session }: Context,
  acknowledgements: readonly Acknowledgement[],
): Promise<Failure[]> {
  const queue = shared.queues.find(session, [params.topic, params.group]);
  const results = acknowledgements.map(async ({ receipt, outcome = 'accept' }) => {
    try {
      if (queue === undefined) throw unknownReceipt();
      await queue.acknowledge(receipt, outcome);
      return [];
    } catch (error) {
      return [{ receipt, ...errorJson(httpErrorOf(error)) }];
    }
  });
  return (await Promise.all(results)).flat();
}

async function acknowledgeAt(
  gatewayId: string,
  request: Request,
  { shared: { peers } }: Context,
  acknowledgements: readonly Acknowledgement[],
): Promise<Failure[]> {
  try {
    const owner = await peers.withId(gatewayId);
    const bytes = Buffer.from(JSON.stringify({ acknowledgements }));
    const reply = owner && (await peers.forward(owner, { ...request, bytes }));
    if (reply === undefined) throw unknownReceipt();
    const told = failures.safeParse(jsonOf(reply));
    if (told.success) return told.data.failures;
    throw new HttpError(reply.status, `The gateway at ${owner?.url} has refused the request.`);
  } catch (error) {
    const json = errorJson(httpErrorOf(error));
    return acknowledgements.map(({ receipt }) => ({ receipt, ...json }));
  }
}
