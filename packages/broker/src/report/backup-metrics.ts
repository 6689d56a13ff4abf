/** The age of the last backup. Only the coordinator of its mark has samples, and none before the first backup. */
import type { Clock } from '@odradek/world';
import type { GroupCoordinator } from '../coordination/group-coordinator.ts';
import type { MetricFamily } from '../metrics/registry.ts';

export function* backupMetrics(clock: Clock, groups: GroupCoordinator): Generator<MetricFamily> {
  yield {
    name: 'odradek_backup_age_seconds',
    type: 'gauge',
    help: 'The age of the last backup that `odradek backup` has finished. One broker reports it.',
    samples: () =>
      groups
        .backupMarks()
        .map(({ timeMs }) => ({ value: Math.max(0, clock.nowMs() - timeMs) / 1000 })),
  };
  yield {
    name: 'odradek_backup_max_age_seconds',
    type: 'gauge',
    help: "The age of the last backup at which the next backup is overdue, as set by the last backup's `--max-age`.",
    samples: () => groups.backupMarks().map(({ ageMsMax }) => ({ value: ageMsMax / 1000 })),
  };
}
