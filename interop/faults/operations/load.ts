/**
 * Runs a program with an idempotent producer, a transactional one that aborts every fifth
 * transaction, and a consumer group that reads the records of all programs.
 *
 * Its arguments are the servers, the topic and the number of partitions. A value is
 * `WRITER/PARTITION NUMBER`. It prints `acknowledged VALUE` and `read VALUE OFFSET`. After a line on
 * its input each producer prints `finished`. It ends with its input, or after a failure.
 */
import assert from 'node:assert/strict';
import type { ChildProcess } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { eventually } from '@odradek/world/testing';
import { temporaryFolder } from '../../harness/programs/cache.ts';
import { killGroup, startDialogue } from '../../harness/programs/command.ts';
import { classPathOf, quickJava } from '../../harness/programs/java.ts';
import { type Found, java, javaClasses, python } from '../../harness/programs/toolchains.ts';

export const TOPIC = 'operated';
export const PARTITIONS = 3;
const PRODUCERS = 2;

type Command = readonly [string, ...string[]];

export async function loadCommands(): Promise<Found<Record<'java' | 'librdkafka', Command>>> {
  const [jars, interpreter] = await Promise.all([java(), python()]);
  if (!jars.ok) return jars;
  if (!interpreter.ok) return interpreter;
  const classes = await javaClasses(
    'operations',
    [join(import.meta.dirname, 'Load.java')],
    jars.value,
  );
  if (!classes.ok) return classes;
  return {
    ok: true,
    value: {
      java: ['java', ...quickJava(), '-cp', classPathOf(jars.value, classes.value), 'Load'],
      librdkafka: [interpreter.value, join(import.meta.dirname, 'load.py')],
    },
  };
}

export class Load {
  readonly name: string;
  readonly acknowledged: string[] = [];
  readonly read: string[] = [];
  /** Records delivered again at the same offset, as a group may after a rebalance. */
  redeliveredCount = 0;
  readonly #deliveries = new Set<string>();
  readonly #logFile = join(temporaryFolder('load'), 'errors.log');
  readonly #child: ChildProcess;
  #finishedCount = 0;

  constructor(name: string, [program, ...args]: Command, bootstrap: string) {
    this.name = name;
    this.#child = startDialogue(
      program,
      [...args, bootstrap, TOPIC, String(PARTITIONS)],
      this.#logFile,
    );
    assert.ok(this.#child.stdout);
    createInterface({ input: this.#child.stdout }).on('line', (line) => this.#onLine(line));
  }

  /** Waits until each producer has written to each partition again, and the group has read. */
  async advances(): Promise<void> {
    const [acknowledgedCount, readCount] = [this.acknowledged.length, this.read.length];
    await this.#until(
      'write',
      () => bySource(this.acknowledged.slice(acknowledgedCount)).size === PRODUCERS * PARTITIONS,
    );
    await this.#until('read', () => this.read.length > readCount);
  }

  async finishWriting(): Promise<void> {
    if (this.#child.exitCode === null) this.#child.stdin?.write('\n');
    await this.#until('finish', () => this.#finishedCount === PRODUCERS);
  }

  [Symbol.dispose](): void {
    killGroup(this.#child, 'SIGKILL');
  }

  #onLine(line: string): void {
    const [event, source, number] = line.split(' ');
    if (event === 'finished') this.#finishedCount += 1;
    else if (event === 'acknowledged') this.acknowledged.push(`${source} ${number}`);
    else if (this.#deliveries.has(line)) this.redeliveredCount += 1;
    else if (event === 'read') {
      this.#deliveries.add(line);
      this.read.push(`${source} ${number}`);
    }
  }

  async #until(verb: string, isDone: () => boolean): Promise<void> {
    try {
      await eventually(() => assert.ok(this.#child.exitCode !== null || isDone(), verb));
      assert.equal(this.#child.exitCode, null);
    } catch (cause) {
      const log = readFileSync(this.#logFile, 'utf8').slice(-2000);
      throw new Error(`${this.name} does not ${verb}: ${log}`, { cause });
    }
  }
}

/** Nothing may be missing, duplicated, aborted or out of its writer's order in a partition. */
export function assertSameRecords(read: readonly string[], acknowledged: readonly string[]): void {
  const found = bySource(read);
  for (const [source, values] of bySource(acknowledged)) {
    const sent = values.toSorted((a, b) => Number(a.split(' ')[1]) - Number(b.split(' ')[1]));
    for (const [index, value] of sent.entries()) {
      const actual = found.get(source)?.[index] ?? 'nothing';
      assert.ok(actual === value, `expected ${value}, but read ${actual}`);
    }
  }
  assert.equal(read.length, acknowledged.length, 'more was read than acknowledged');
}

function bySource(values: readonly string[]): ReadonlyMap<string, readonly string[]> {
  return Map.groupBy(values, (value) => value.slice(0, value.indexOf(' ')));
}
