/**
 * Runs one of Apache Kafka's tools in the background, and reads the events that it prints as lines
 * of JSON.
 */
import type { ChildProcess } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { temporaryFolder } from '../../harness/programs/cache.ts';
import { ended, killGroup, startInBackground } from '../../harness/programs/command.ts';
import { javaArguments } from '../../harness/programs/java.ts';

/** An event of a tool. */
export type ToolEvent = Readonly<Record<string, unknown>>;

const POLL_MS = 50;
const TOOL_MS_MAX = 150_000;

export class Tool {
  readonly #child: ChildProcess;
  readonly #log: string;
  #isDone = false;

  private constructor(child: ChildProcess, log: string) {
    this.#child = child;
    this.#log = log;
    child.once('exit', () => {
      this.#isDone = true;
    });
  }

  static async start(mainClass: string, args: readonly string[]): Promise<Tool> {
    return Tool.#run(await javaArguments(`org.apache.kafka.tools.${mainClass}`, args));
  }

  /** Runs one of our Java programs, with the folder of its classes. */
  static async startWith(
    classes: string,
    mainClass: string,
    args: readonly string[],
  ): Promise<Tool> {
    return Tool.#run(await javaArguments(mainClass, args, classes));
  }

  static #run(java: readonly string[]): Tool {
    const log = join(temporaryFolder('tool'), 'output');
    return new Tool(startInBackground('java', java, { logFile: log }), log);
  }

  get isDone(): boolean {
    return this.#isDone;
  }

  get output(): string {
    return existsSync(this.#log) ? readFileSync(this.#log, 'utf8') : '';
  }

  /** The events so far, without an incomplete last line. */
  events(name: string): readonly ToolEvent[] {
    return this.output
      .split('\n')
      .filter((line) => line.startsWith('{') && line.endsWith('}'))
      .map((line): ToolEvent => JSON.parse(line))
      .filter((event) => event['name'] === name);
  }

  /** Waits for a condition on its output. Fails if the tool ends first. */
  async until(what: string, condition: () => boolean | Promise<boolean>): Promise<void> {
    const giveUpMs = performance.now() + TOOL_MS_MAX;
    while (!(await condition())) {
      if (this.#isDone) throw new Error(`it ended before ${what}: ${this.output.slice(-500)}`);
      if (performance.now() > giveUpMs) {
        throw new Error(`not in time: ${what}: ${this.output.slice(-500)}`);
      }
      await delay(POLL_MS);
    }
  }

  /** Waits for its successful end. */
  async finished(): Promise<void> {
    const giveUp = AbortSignal.timeout(TOOL_MS_MAX);
    while (!this.#isDone && !giveUp.aborted) await delay(POLL_MS);
    if (!this.#isDone) {
      killGroup(this.#child, 'SIGKILL');
      throw new Error(`not done after ${TOOL_MS_MAX} ms: ${this.output.slice(-500)}`);
    }
    const status = await ended(this.#child);
    if (status !== 0) throw new Error(`status ${status}: ${this.output.slice(-500)}`);
  }

  /** Stops it cleanly. */
  async stop(): Promise<void> {
    killGroup(this.#child, 'SIGTERM');
    await ended(this.#child);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    if (this.#isDone) return;
    killGroup(this.#child, 'SIGKILL');
    await ended(this.#child);
  }
}
