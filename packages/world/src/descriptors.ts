/** The file descriptors of a process: one for each open file, connection and listener. */
export interface Descriptors {
  /** How many the process may have at present. `Infinity` if there is no limit, or it is not known. */
  max(): number;

  /** How many more it can open. Cheap enough to be asked for each new connection. Never throws. */
  free(): number;
}

const RESERVE_MIN = 128;
const RESERVE_SHARE = 1 / 20;
const RESERVE_SHARE_MAX = 1 / 4;

/** How many descriptors clients may not take, of a process that may have `max`. */
export function descriptorReserve(max: number): number {
  if (max === Infinity) return 0;
  return Math.ceil(Math.min(max * RESERVE_SHARE_MAX, Math.max(RESERVE_MIN, max * RESERVE_SHARE)));
}

export const DESCRIPTORS_ADVICE =
  'raise the limit (ulimit -n, LimitNOFILE), and look for clients that never close their connections';
