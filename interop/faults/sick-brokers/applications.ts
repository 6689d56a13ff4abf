/**
 * Runs a program with a producer and a member of a group, both with their default settings, and keeps
 * the times of each record.
 *
 * Its arguments are the servers, the topic, the group, the number of partitions, and the milliseconds
 * between the records of a partition. A value is `PARTITION/MS`, with the time at which the record was
 * due, so that a blocked producer counts as late. It prints `MS EVENT VALUE` for the events `sent`,
 * `acknowledged` and `read`, and `MS failed VALUE REASON`. It ends with its input.
 */
import assert from 'node:assert/strict';
import type { ChildProcess } from 'node:child_process';
import { appendFileSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { temporaryFolder } from '../../harness/programs/cache.ts';
import { killGroup, startDialogue } from '../../harness/programs/command.ts';
import { javaArguments } from '../../harness/programs/java.ts';
import { needed } from '../../harness/programs/servers.ts';
import { java, javaClasses, python } from '../../harness/programs/toolchains.ts';
import { ASSIGNMENTS } from '../checked-load.ts';
import { EVERY_MS, type Journey } from './service.ts';

export const CLIENT_NAMES = ['Java', 'librdkafka', 'Odradek'] as const;
export type ClientName = (typeof CLIENT_NAMES)[number];
export type Commands = Readonly<Record<ClientName, readonly [string, ...string[]]>>;

export async function applicationCommands(): Promise<Commands> {
  const here = (file: string): string => join(import.meta.dirname, file);
  const jars = needed(await java());
  const classes = needed(await javaClasses('sick-brokers', [here('Application.java')], jars));
  const javaWords = await javaArguments('Application', [], classes);
  return {
    // Its log tells why it waits.
    Java: ['java', ...javaWords.map((word) => word.replace('LogLevel=error', 'LogLevel=info'))],
    librdkafka: [needed(await python()), here('application.py')],
    Odradek: [process.execPath, here('application.ts')],
  };
}

export class Application<Name extends string = ClientName> {
  /** Also the name of its topic. */
  readonly name: Name;
  /** By value, in the order in which they were sent. */
  readonly journeys: Map<string, Journey> = new Map();
  readonly #folder: string;
  readonly #child: ChildProcess;

  constructor(
    name: Name,
    [program, ...first]: Commands[ClientName],
    { bootstrap, group }: { readonly bootstrap: string; readonly group: string },
  ) {
    this.name = name;
    this.#folder = temporaryFolder(name);
    const args = [...first, bootstrap, name, group, `${ASSIGNMENTS.length}`, `${EVERY_MS}`];
    this.#child = startDialogue(program, args, join(this.#folder, 'errors.log'));
    assert.ok(this.#child.stdout);
    createInterface({ input: this.#child.stdout }).on('line', (line) => this.#onLine(line));
  }

  /** The records of each partition. */
  get partitions(): Journey[][] {
    const all = [...this.journeys.values()];
    return ASSIGNMENTS.map((_, index) => all.filter(({ partition }) => partition === index));
  }

  assertRunning(): void {
    if (this.#child.exitCode === null && this.#child.signalCode === null) return;
    const log = readFileSync(join(this.#folder, 'errors.log'), 'utf8');
    assert.fail(`the client of ${this.name} has ended: ${log.slice(-2000)}`);
  }

  [Symbol.dispose](): void {
    killGroup(this.#child, 'SIGKILL');
  }

  #onLine(line: string): void {
    appendFileSync(join(this.#folder, 'events.log'), `${line}\n`);
    const [atMs, event, value = '', ...reason] = line.split(' ');
    const [partition = 0, dueMs = 0] = value.split('/').map(Number);
    if (event === 'sent') this.journeys.set(value, { partition, dueMs });
    const journey = this.journeys.get(value);
    if (journey === undefined) return;
    if (event === 'acknowledged') journey.acknowledgedMs = Number(atMs);
    if (event === 'read' && journey.readMs !== undefined) journey.readAgainMs = Number(atMs);
    if (event === 'read') journey.readMs ??= Number(atMs);
    if (event === 'failed') journey.failure = reason.join(' ');
  }
}
