/** Share partitions: which records members have, and the state that is stored of it. */

export type { AcknowledgementBatch } from './acknowledgement.ts';
export type { AcquiredRecords, AcquireRequest, ReadBatches } from './acquisition.ts';
export type { ShareStateEntry } from './entries.ts';
export type { StateChange } from './in-flight.ts';
export { ShareStateMachine } from './machine.ts';
export { acknowledgeType } from './record-states.ts';
export {
  type ReadShareState,
  type SharePartitionKey,
  type ShareStateCommand,
  type ShareStateOutcome,
  type ShareStateReply,
  type ShareStateSummary,
  type ShareStateWrite,
} from './requests.ts';
export type { ShareSettings } from './settings.ts';
export {
  type DeadLetter,
  type DroppedRange,
  SharePartition,
  UnusableShareState,
} from './share-partition.ts';
export { redundantBelow, ShareStates } from './state.ts';
export { type StateBatch } from './state-batches.ts';
