/** `@odradek/operations/verify`: reads all replicas of topics, and compares them. */
export type { ReplicaProblem } from '@odradek/wire/stored-batches';
export { verifyTopics } from './verify-topics.ts';
