/** `@odradek/wire/stored-batches`: reads and compares stored batches of any format, and builds those that a copy of a log needs. */
export {
  BATCH_OFFSETS_MAX,
  batchesIn,
  endOffsetOf,
  fillers,
  filtered,
  isIntact,
  isLegacy,
} from './batches.ts';
export { compareReplicas, type ReadFault } from './compare-replicas.ts';
export type { ReplicaDifference, ReplicaProblem } from './problem.ts';
