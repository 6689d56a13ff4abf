/**
 * A term is the time in which one site of a pair is active. Each has its own ranges of leader epochs, producer
 * ids and schema ids, so that nothing which a lost site has given out is given out again (decision 67).
 * A cluster that was never paired is in term 0.
 */

const EPOCHS_PER_TERM = 2 ** 20;
/** Producer ids may begin with the time in milliseconds. */
const PRODUCER_IDS_PER_TERM = 2 ** 42;
export const SCHEMA_IDS_PER_TERM: number = 2 ** 20;
/** Leader epochs and schema ids have 31 bits. */
export const TERM_MAX = 2047;

/** A client that sees another term for a partition must expect that its last records are gone. */
export function termOfEpoch(leaderEpoch: number): number {
  return Math.floor(Math.max(0, leaderEpoch) / EPOCHS_PER_TERM);
}

export function firstEpochOf(term: number): number {
  return term * EPOCHS_PER_TERM;
}

export function firstProducerIdOf(term: number): number {
  return term * PRODUCER_IDS_PER_TERM;
}
