/** How an Iceberg table is read and committed to. */
import type { Area } from '../area.ts';

export const area: Area = {
  folder: 'packages/iceberg/src/table',
  tests: ['packages/iceberg/src/table/**/*.test.ts'],
};
