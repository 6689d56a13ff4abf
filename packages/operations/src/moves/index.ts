/** `@odradek/operations/moves`: moves partitions between brokers and disks, with Kafka's own APIs. */
export {
  type BalanceMove,
  type BalanceView,
  type DirectoryMove,
  planBalance,
  planDirectories,
} from '@odradek/machines/balance';
export { untilMetadataIsCurrent } from './current-metadata.ts';
export { moveBetweenDirectories } from './directories.ts';
export { cordon, type DrainPlan, planDrain } from './drain.ts';
export { DrainIncomplete, drainBrokers, previewDrain } from './drain-brokers.ts';
export {
  cordonDirectory,
  type DirectoryDrainPlan,
  drainDirectory,
  type LogDirectory,
  previewDirectoryDrain,
} from './drain-directory.ts';
export { moveReplicas, moveUnverified, OutdatedPlan } from './execute.ts';
export { obstacles as obstaclesOfMoves } from './obstacles.ts';
export { describePlacement } from './placement.ts';
export { planReplicationFactor } from './replication-factor.ts';
export { lackOfRoom, ROOM_ADVICE } from './room.ts';
export { refuseOngoing } from './settled-view.ts';
export type { MoveOptions } from './throttle.ts';
