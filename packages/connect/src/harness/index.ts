/** `@odradek/connect/testing`: runs a connector without a worker or a cluster. */
export type { SourceOffset } from '../plugin/positions.ts';
export { SinkHarness, testSink } from './sink-harness.ts';
export { SourceHarness, testSource } from './source-harness.ts';
