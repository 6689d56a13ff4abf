/** What leaders and followers of partitions decide. */
import type { Area } from '../area.ts';

export const area: Area = {
  folder: 'packages/machines/src/replication',
  tests: ['packages/machines/src/replication/**/*.test.ts'],
  messages: ['NOTES', 'rule'],
};
