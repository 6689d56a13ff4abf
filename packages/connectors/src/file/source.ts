import { type SourceTask, sourceConnector } from '@odradek/connect';
import { pause } from '@odradek/world/node';
import { Headers } from './headers.ts';
import { reportMoved, reportRespelled } from './moved.ts';
import { findFiles, withoutDate } from './names.ts';
import { type SourceConfig, sourceSettings } from './settings.ts';
import { Tails } from './tails.ts';

/** A name is missing for a moment during rotation, and its stored offset may be behind then. */
const FORGET_AFTER_MS = 3_600_000;
const ROTATION_MS_MAX = 5000;

export const fileSource = sourceConnector({
  name: 'org.apache.kafka.connect.file.FileStreamSourceConnector',
  summary: 'Follows files of text, CSV or NDJSON as they grow and are rotated.',
  settings: sourceSettings,
  otherSettings: [],
  opensNoConnection: true,
  supportsExactlyOnce: true,

  async *read(task) {
    const { config, signal } = task;
    const tails = new Tails(task);
    const { known } = tails;
    const headers = new Headers(task);
    let sinceMs: number | undefined;
    do {
      const nowMs = Date.now();
      const isFirst = sinceMs === undefined;
      const { files, problem } = await findFiles(config.file, tails);
      sinceMs ??=
        files[0]?.path === config.file
          ? Number.POSITIVE_INFINITY
          : await firstSearchMs(task, nowMs);
      const isRotating = known.values().some(({ seenMs }) => nowMs - seenMs < ROTATION_MS_MAX);
      task.setProblem('files', isRotating ? undefined : problem);
      if (isFirst && files[0]?.path === config.file) await reportRespelled(task, tails);
      else if (isFirst) await reportMoved(task, tails, files);
      const added = await tails.see(files, nowMs);
      const renamed = await tails.renamed(added);
      for (const { path } of added) {
        const isCopy = !isFirst && withoutDate(path) !== path && known.has(withoutDate(path));
        const former = renamed.get(path) ?? (isCopy ? withoutDate(path) : undefined);
        if (former === undefined) continue;
        task.setProblem(
          'rotated',
          `${path} seems to be rotated from ${former}, so its lines are sent again: rotate to names or a directory that file does not match`,
          { lasts: true },
        );
      }
      for (const file of files) {
        for await (const batch of (await tails.of(file.path)).poll(file, { files, sinceMs })) {
          headers.note(file.path, batch[0]?.valueSchema);
          yield batch;
        }
      }
      const present = new Set(files.map(({ path }) => path));
      for (const [path, { tail, seenMs }] of known) {
        if (present.has(path)) continue;
        const changedMs = yield* tail.pollRenamed({ files, sinceMs });
        if (nowMs - seenMs > ROTATION_MS_MAX) task.setProblem(path, undefined);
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
