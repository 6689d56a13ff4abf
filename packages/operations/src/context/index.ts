/** `@odradek/operations/context`: what all operations share. */
export type { ClusterContext, Context } from './context.ts';
export { isOperationError, OperationError, type OperationErrorCode } from './errors.ts';
export type { OperationEvent, RecordProgress, Warning, WarningCode } from './events.ts';
export { Progress } from './progress.ts';
export { type Deadline, deadlineIn, patiently } from './waiting.ts';
