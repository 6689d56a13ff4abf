/** The transaction coordinator's state machine. */
import type { Area } from '../area.ts';

export const area: Area = {
  folder: 'packages/machines/src/transactions',
  tests: ['packages/machines/src/transactions/**/*.test.ts'],
};
