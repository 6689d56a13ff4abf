/** The operators of SQL views. The random views are left out, since each survivor would run all of them. */
import type { Area } from '../area.ts';

export const area: Area = {
  folder: 'packages/sql/src/views/operators',
  tests: ['packages/sql/src/views/operators/**/*.test.ts'],
};
