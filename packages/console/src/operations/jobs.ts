/** Job queues, and their failed jobs. */
import { type FailedJob, listQueues, Queue } from '@odradek/client/jobs';
import { HttpError } from '@odradek/rest';
import * as z from 'zod/mini';
import { HIDDEN, Mask } from '../messages/mask.ts';
import type { Session } from '../sessions/session.ts';
import { change, index, name, query } from './operation.ts';
import { measuredPageOf, paging } from './paging.ts';

const PAGE_SIZE = 25;
const TEXT_LENGTH_MAX = 20_000;
const selection = { queue: name, references: z.union([z.array(name), z.literal('all')]) };

export const jobOperations = {
  queues: query(paging, async (input, { client, signal }) => {
    const names = await listQueues(client, { signal });
    const measure = (some: readonly string[]) =>
      Promise.all(
        some.map(async (queue) => ({
          queue,
          // One may be allowed to describe a queue's topics, and not to read them.
          ...(await new Queue(client, queue).counts({ signal }).catch((error: unknown) => ({
            unknownBecause: error instanceof Error ? error.message : String(error),
          }))),
        })),
      );
    // Counting reads a topic, so the list is sorted only by name.
    const measureAll = () => Promise.resolve([]);
    return measuredPageOf({ names, nameField: 'queue', measure, measureAll }, input);
  }),

  failedJobs: query({ queue: name, page: z.optional(index) }, async (input, session) => {
    const { signal, options } = session;
    const queue = await existingQueue(input.queue, session);
    const counts = await queue.counts({ signal });
    const pageCount = Math.max(1, Math.ceil(counts.failed / PAGE_SIZE));
    const page = Math.min(input.page ?? 0, pageCount - 1);
    const { topic, failedTopic } = queue.names;
    const masks = [topic, failedTopic].flatMap((each) => Mask.of(each, options.maskedFields) ?? []);
    const rows: FailedJob[] = [];
    let skipped = 0;
    for await (const job of queue.failed.list({ signal })) {
      if (skipped++ < page * PAGE_SIZE) continue;
      if (rows.push(shortened(masks.reduce(masked, job))) === PAGE_SIZE) break;
    }
    return { counts, topic, jobs: { rows, count: counts.failed, page, pageCount } };
  }),

  retryJobs: change(selection, async ({ queue, references }, session) =>
    (await existingQueue(queue, session)).failed.retry(references, { signal: session.signal }),
  ),

  removeJobs: change(selection, async ({ queue, references }, session) =>
    (await existingQueue(queue, session)).failed.remove(references, { signal: session.signal }),
  ),
};

async function existingQueue(queue: string, { client, signal }: Session): Promise<Queue> {
  if ((await listQueues(client, { signal })).includes(queue)) return new Queue(client, queue);
  throw new HttpError(404, `There is no queue ${queue}, or you may not describe its topics.`);
}

/** An error may quote any field without naming it, so all of it is hidden. */
function masked(job: FailedJob, mask: Mask): FailedJob {
  const apply = (text: string, header?: string): string =>
    mask.apply({ format: 'text', text }, header)?.text ?? HIDDEN;
  const headers = Object.entries(job.headers).map(([key, text]) => [key, apply(text, key)]);
  return {
    ...job,
    id: apply(job.id),
    text: apply(job.text),
    headers: Object.fromEntries(headers),
    error: { name: job.error.name, message: HIDDEN, stack: '' },
  };
}

function shortened(job: FailedJob): FailedJob {
  if (job.text.length <= TEXT_LENGTH_MAX) return job;
  return { ...job, text: `${job.text.slice(0, TEXT_LENGTH_MAX)}…` };
}
