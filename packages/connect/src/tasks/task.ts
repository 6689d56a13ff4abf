/** What a running task gets from its worker. */
import type { Tenure } from '@odradek/client/compacted-topic';
import type { Setup } from '../config/setup.ts';
import type { Gauge } from '../plugin/block-sink.ts';
import type { AnyContext } from '../plugin/configure.ts';
import type { OffsetStore } from '../storage/offset-store.ts';
import type { Problems } from './problems.ts';

export class Counters {
  /** From the source, or from topics. */
  read = 0;
  /** To topics, or to the sink. */
  written = 0;
  commits = 0;
  retries = 0;
  errors = 0;
  skipped = 0;
  deadLetters = 0;
  restarts = 0;
  /** The metrics of the plugin. */
  gauges: readonly Gauge[] = [];
}

export interface TaskParts {
  readonly setup: Setup;
  readonly tenure: Tenure;
  readonly context: AnyContext;
  readonly taskId: number;
  /** For what the worker notes about a connector's topics. */
  readonly workerOffsets: OffsetStore;
  readonly counters: Counters;
  readonly problems: Problems;
  /** Whether the connector no longer exists. */
  isDeleted(): boolean;
  onRunning(): void;
  /** Called at least once for each topic of each batch. */
  onTopic(topic: string): void;
}
