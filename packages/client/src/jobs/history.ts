/** Deletes finished jobs. Retention cannot do that, since it does not know which jobs still wait. */
import { pauseOn, withJitter } from '@odradek/world';
import type { Admin } from '../admin/admin.ts';
import type { Client } from '../client.ts';
import { asError } from '../errors/errors.ts';
import { startedPartitions } from './counts.ts';
import type { QueueNames } from './names.ts';

/** Soon enough for workers that live only briefly. */
const FIRST_PAUSE_MS = 30_000;
const PAUSE_MS = 600_000;

/** Ends when the signal is aborted. */
export async function keepTrimming(
  client: Client,
  names: QueueNames,
  historyMs: number,
  signal: AbortSignal,
): Promise<void> {
  const { clock, random, report } = client.world;
  let pauseMs = FIRST_PAUSE_MS;
  while (await pauseOn(clock, withJitter(pauseMs, random.fraction()), signal)) {
    pauseMs = PAUSE_MS;
    try {
      await trim(client.admin(), names, clock.nowMs() - historyMs, signal);
    } catch (error) {
      if (signal.aborted) return;
      report.warn(
        'finished jobs could not be deleted, so their topic grows; workers need the permission Delete on it',
        { topic: names.topic, error: asError(error).message },
      );
    }
  }
}

async function trim(
  admin: Admin,
  names: QueueNames,
  timestamp: number,
  signal: AbortSignal,
): Promise<void> {
  if (timestamp < 0) return;
  const started = await startedPartitions(admin, names, { signal });
  const questions = started.map(({ topic, partition }) => ({
    topic,
    partition,
    timestamp: Math.floor(timestamp),
  }));
  const young = await admin.listOffsets(questions, { signal });
  const old = started
    .map(({ topic, partition, startOffset }) => {
      const offset = young.find((each) => each.partition === partition)?.offset ?? -1;
      const beforeOffset = offset < 0 ? startOffset : Math.min(offset, startOffset);
      return { topic, partition, beforeOffset };
    })
    .filter(({ beforeOffset }) => beforeOffset > 0);
  if (old.length > 0) await admin.deleteRecords(old, { signal });
}
