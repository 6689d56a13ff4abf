/** The operators of SQL views. */
import type { Area } from '../area.ts';

export const area: Area = {
  folder: 'packages/sql/src/views/operators',
  tests: [
    'packages/sql/src/views/operators/**/*.test.ts',
    'packages/sql/src/views/equality.test.ts',
  ],
};
