/** What all casts have in common. */
import type { Value } from '../../values/value.ts';
import type { Zone } from '../time/zone.ts';

/** Gets no null, and gives `undefined` for a value that does not fit. */
export type Conversion = (value: never) => Value | undefined;

export interface CastOptions {
  readonly zone: Zone;
  /** Within a list or a struct, only the part that does not fit becomes null. */
  readonly onMisfit: 'fail' | 'null';
}
