/** Java's console consumers as group members, in parallel with our client. */
import type { ChildProcess } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { temporaryFolder } from '../../harness/programs/cache.ts';
import { ended, killGroup, startInBackground } from '../../harness/programs/command.ts';
import { javaArguments } from '../../harness/programs/java.ts';

const CONSOLE_CONSUMER = 'org.apache.kafka.tools.consumer.ConsoleConsumer';
const CONSOLE_SHARE_CONSUMER = 'org.apache.kafka.tools.consumer.ConsoleShareConsumer';

export class JavaConsumer {
  readonly #child: ChildProcess;
  readonly #log: string;

  private constructor(child: ChildProcess, log: string) {
    this.#child = child;
    this.#log = log;
  }

  static async start(
    bootstrap: string,
    topic: string,
    group: string,
    properties: readonly string[],
  ): Promise<JavaConsumer> {
    const log = join(temporaryFolder('java-consumer'), 'lines');
    const settings = properties.flatMap((property) => ['--command-property', property]);
    const args = ['--bootstrap-server', bootstrap, '--topic', topic, '--group', group];
    const java = await javaArguments(CONSOLE_CONSUMER, [...args, '--from-beginning', ...settings]);
    return new JavaConsumer(startInBackground('java', java, { logFile: log }), log);
  }

  /** A `KafkaShareConsumer`. It accepts records unless started with `--release` or `--reject`. */
  static async share(
    bootstrap: string,
    topic: string,
    group: string,
    words: readonly string[],
  ): Promise<JavaConsumer> {
    const log = join(temporaryFolder('java-share-consumer'), 'lines');
    const args = ['--bootstrap-server', bootstrap, '--topic', topic, '--group', group];
    const shown = ['--formatter-property', 'print.delivery=true'];
    const java = await javaArguments(CONSOLE_SHARE_CONSUMER, [...args, ...shown, ...words]);
    return new JavaConsumer(startInBackground('java', java, { logFile: log }), log);
  }

  /** The values that a share consumer has printed, with their delivery counts. */
  get deliveries(): readonly { readonly value: string; readonly count: number }[] {
    if (!existsSync(this.#log)) return [];
    const text = readFileSync(this.#log, 'utf8');
    return [...text.matchAll(/^Delivery:(\d+)\t(.*)$/gm)].map(([, count, value]) => ({
      value: value ?? '',
      count: Number(count),
    }));
  }

  /** Waits for its end, for example with `--max-messages`. */
  async end(): Promise<void> {
    await ended(this.#child);
  }

  /** The printed records, without other output. */
  get lines(): readonly string[] {
    if (!existsSync(this.#log)) return [];
    return readFileSync(this.#log, 'utf8')
      .split('\n')
      .filter((line) => /^\d+$/.test(line));
  }

  /** Stops it, so that it leaves the group. */
  async stop(): Promise<void> {
    killGroup(this.#child, 'SIGTERM');
    await ended(this.#child);
  }
}
