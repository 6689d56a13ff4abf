/** Takes records through their stages, and retries, skips or fails as `errors.*` says. KIP-298. */
import { type CommonConfig, commonSettings } from '../config/connector-settings.ts';
import { messageOf } from '../config/properties.ts';
import {
  ConfigError,
  DataError,
  PermanentError,
  RetriableError,
  SchemaRefusedError,
} from '../data/errors.ts';
import { parseConfig } from '../plugin/settings.ts';
import { retrying, skipping } from './problem-kinds.ts';
import { SKIPPED_IN_A_ROW_MAX, SkippedTopics } from './skipped-topics.ts';
import type { Item, Stage, StageName } from './stages.ts';
import type { TaskParts } from './task.ts';

export const FIRST_RETRY_MS = 300;
const SKIPPED_ADVICE = 'errors.log.enable=true logs each';

/** Calls `skipOrThrow`, with what it knows about the record. One that it drops itself is not lost. */
type OnBadRecord<Own> = (item: Own, stage: StageName, error: unknown) => void;

export class Pipeline<Own extends Item> {
  readonly topics: SkippedTopics;
  readonly #parts: TaskParts;
  readonly #config: CommonConfig;
  readonly #stages: readonly Stage<Own>[];
  readonly #onBadRecord: OnBadRecord<Own>;
  /** The counts after the last batch of which a record has passed. */
  #lastSuccess = { passed: 0, skipped: 0 };

  constructor(parts: TaskParts, stages: readonly Stage<Own>[], onBadRecord: OnBadRecord<Own>) {
    this.topics = new SkippedTopics(parts.context, parts.problems.subjectsOf(skipping));
    this.#parts = parts;
    this.#config = parseConfig(commonSettings, parts.context.properties);
    this.#stages = stages;
    this.#onBadRecord = onBadRecord;
  }

  get isTolerant(): boolean {
    return this.#config['errors.tolerance'] === 'all';
  }

  countRead(count: number): void {
    const { counters, problems } = this.#parts;
    // Only now, since a sink rejects records after their stages.
    const passed = counters.read - counters.skipped;
    if (passed > this.#lastSuccess.passed) {
      this.#lastSuccess = { passed, skipped: counters.skipped };
      problems.set(skipping(), undefined);
    }
    counters.read += count;
  }

  async run(items: readonly Own[]): Promise<void> {
    this.countRead(items.length);
    // By index, since for-of is twice as slow in a loop that has an `await`.
    for (let index = 0; index < items.length; index++) {
      const item = items[index] as Own;
      const waiting = this.#pass(item, this.#stages);
      if (waiting !== undefined) await waiting;
      if (this.topics.isCounting && !item.isDropped) this.topics.onPassed(item.firstTopic);
    }
  }

  /** `origin` says where the record is from. */
  skipOrThrow(origin: object, { setting }: StageName, error: unknown): void {
    const { counters, context, problems } = this.#parts;
    const record = JSON.stringify(origin);
    counters.errors++;
    if (this.#config['errors.log.enable']) {
      const shown = this.#config['errors.log.include.messages'] ? record : undefined;
      context.log.error('bad record', { stage: setting, error: messageOf(error), record: shown });
    }
    if (!this.isTolerant) {
      // The record is not to blame, and errors.tolerance would lose all that have its schema.
      if (error instanceof SchemaRefusedError)
        throw new DataError(`${setting} failed: ${error.message}`);
      throw new DataError(
        `${setting} failed: ${messageOf(error).replace(/\.$/, '')}. The record is at ${record}. To skip such records, set errors.tolerance=all.`,
        { cause: error },
      );
    }
    // Without errors.log.enable, nothing else in the log would show a loss.
    if (Number.isInteger(Math.log10(++counters.skipped))) {
      const fields = { skipped: counters.skipped, stage: setting, advice: SKIPPED_ADVICE };
      context.log.warn('bad records are skipped, because errors.tolerance is all', fields);
    }
    const { passed, skipped } = this.#lastSuccess;
    if (
      counters.read - counters.skipped <= passed &&
      counters.skipped - skipped >= SKIPPED_IN_A_ROW_MAX
    )
      problems.set(
        skipping(),
        `${SKIPPED_IN_A_ROW_MAX} or more records in a row were skipped, the last by ${setting}`,
      );
  }

  /** Returns a promise only if a stage has to wait or fails. */
  #pass(item: Own, stages: readonly Stage<Own>[]): Promise<void> | undefined {
    for (const stage of stages) {
      if (item.isDropped) break;
      try {
        const result = stage.apply(item);
        if (result instanceof Promise) return this.#resume(item, stage, result);
      } catch (error) {
        return this.#resume(item, stage, Promise.reject(error));
      }
    }
    return undefined;
  }

  async #resume(item: Own, stage: Stage<Own>, firstAttempt: Promise<unknown>): Promise<void> {
    const { 'errors.retry.timeout': timeoutMs, 'errors.retry.delay.max.ms': longestMs } =
      this.#config;
    const { counters, context, problems } = this.#parts;
    const { time } = this.#parts.setup;
    const dueMs = timeoutMs < 0 ? Infinity : time.clock.monotonicMs() + timeoutMs;
    for (let failureCount = 0; !item.isDropped; failureCount++) {
      try {
        await (failureCount === 0 ? firstAttempt : stage.apply(item));
        break;
      } catch (error) {
        if (error instanceof ConfigError || error instanceof PermanentError) throw error;
        if (error instanceof RetriableError) {
          // The record is not to blame, so it is never skipped. The task fails, and is restarted.
          if (time.clock.monotonicMs() >= dueMs) throw error;
          counters.retries++;
          problems.set(retrying('stage'), `${stage.setting} is being retried: ${error.message}`);
          await time.clock.sleep(
            time.backoffMs(failureCount, FIRST_RETRY_MS, longestMs),
            context.signal,
          );
        } else {
          this.#onBadRecord(item, stage, error);
          if (!item.isDropped) this.topics.onSkipped(item.firstTopic, stage);
          item.isDropped = true;
        }
      }
    }
    problems.set(retrying('stage'), undefined);
    await this.#pass(item, this.#stages.slice(this.#stages.indexOf(stage) + 1));
  }
}
