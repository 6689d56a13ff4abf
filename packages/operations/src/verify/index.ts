/** `@odradek/operations/verify`: reads all replicas of topics, and compares them. */
export type { ReplicaProblem } from './problem.ts';
export { verifyTopics } from './verify-topics.ts';
