import { type SourceTask, sourceConnector } from '@odradek/connect';
import { pause } from '@odradek/world/node';
import { Cursors } from './cursors.ts';
import { FollowedNames } from './followed-names.ts';
import { Headers } from './headers.ts';
import { reportMoved } from './moved.ts';
import { notRead, restUnread } from './problems.ts';
import { findFiles } from './search.ts';
import { type SourceConfig, sourceSettings } from './settings.ts';

/** While no file has a name, a program may still write to the renamed file. */
const FORGET_AFTER_MS = 3_600_000;
const ROTATION_MS_MAX = 5000;

export const fileSource = sourceConnector({
  name: 'org.apache.kafka.connect.file.FileStreamSourceConnector',
  summary: 'Reads text, CSV or NDJSON files, and follows them as they grow and are rotated.',
  settings: sourceSettings,
  otherSettings: [],
  opensNoConnection: true,
  supportsExactlyOnce: true,

  async *read(task) {
    const { config, signal } = task;
    const names = new FollowedNames(task, new Cursors(await task.storedOffsets()));
    const { known } = names;
    const headers = new Headers(task);
    let sinceMs: number | undefined;
    do {
      const nowMs = Date.now();
      const isFirst = sinceMs === undefined;
      const { files, problem } = await findFiles(config.file, names);
      sinceMs ??=
        files[0]?.path === config.file
          ? Number.POSITIVE_INFINITY
          : await firstSearchMs(task, nowMs);
      const isRotating = known.values().some(({ seenMs }) => nowMs - seenMs < ROTATION_MS_MAX);
      task.setProblem(notRead(), isRotating ? undefined : problem);
      await reportMoved(task, names, await names.see(files, nowMs), { isFirst });
      const present = new Set(files.map(({ path }) => path));
      const search = { isTailed: (path: string) => present.has(path), sinceMs };
      for (const file of files) {
        for await (const batch of names.poll(file.path, file, search)) {
          headers.note(file.path, batch[0]?.valueSchema);
          yield batch;
        }
      }
      for (const [path, { seenMs }] of known) {
        if (present.has(path)) continue;
        const changedMs = yield* names.poll(path, undefined, search);
        if (nowMs - seenMs > ROTATION_MS_MAX) task.setProblem(restUnread(path), undefined);
        if (nowMs - Math.max(seenMs, changedMs) > FORGET_AFTER_MS) known.delete(path);
      }
    } while (await pause(config['poll.interval.ms'], signal));
  },
});

/** It is stored, since a log may appear and be rotated while the task is stopped. */
async function firstSearchMs(task: SourceTask<SourceConfig>, nowMs: number): Promise<number> {
  const partition = { filename: task.config.file, part: 'start' };
  const stored = (await task.offsetOf(partition))?.['since'];
  if (stored === undefined) task.advance(partition, { since: nowMs });
  return Number(stored ?? nowMs);
}
