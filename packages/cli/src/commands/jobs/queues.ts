/** What the job commands share. Not a command. */
import type { Client } from '@odradek/client';
import { type FailedSelection, listQueues, Queue } from '@odradek/client/jobs';
import { CommandFailure, UsageMistake } from '../../process/failure.ts';

export function queueNameOf([name]: readonly string[]): string {
  if (name === undefined) throw new UsageMistake('no queue given');
  return name;
}

export function selectionOf(
  [, ...references]: readonly string[],
  { all = false }: { readonly all?: boolean | undefined },
): FailedSelection {
  if (all === references.length > 0)
    throw new UsageMistake('give either the references that `jobs failed` prints, or --all');
  return all ? 'all' : references;
}

/** A mistyped name must not look like a queue without failed jobs. */
export async function existingQueue(
  client: Client,
  name: string,
  signal: AbortSignal,
): Promise<Queue> {
  if ((await listQueues(client, { signal })).includes(name)) return new Queue(client, name);
  throw new CommandFailure(
    `there is no queue ${name}, or you may not describe its topics`,
    '`odradek jobs list` shows the queues.',
  );
}

export function jobsText(count: number): string {
  return `${count} ${count === 1 ? 'job' : 'jobs'}`;
}
