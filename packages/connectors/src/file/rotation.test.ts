/** Random histories of appends, rotations and restarts, which the source must read without a gap. */
import assert from 'node:assert/strict';
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'node:test';
import { setTimeout as delay } from 'node:timers/promises';
import fc from 'fast-check';
import { exampleSource } from '../testing/examples.ts';

const steps = fc.array(
  fc.constantFrom(
    ...(['line', 'line', 'half', 'rotate', 'rotate', 'take', 'wait', 'restart'] as const),
  ),
  { minLength: 20, maxLength: 60 },
);

/** Writes numbered lines, and rotates like logrotate with `create` or `copytruncate`. */
class Log {
  readonly lines: string[] = [];
  readonly file: string;
  readonly #how: 'renameSync' | 'copyFileSync';
  #rotations = 0;
  #unwritten = '';

  constructor(folder: string, how: 'renameSync' | 'copyFileSync') {
    this.file = join(folder, 'app.log');
    this.#how = how;
    this.line();
  }

  /** Ends the line that was begun, or writes a whole one. */
  line(): void {
    fs.appendFileSync(this.file, this.#unwritten || this.#next());
    this.#unwritten = '';
  }

  half(): void {
    if (this.#unwritten !== '') return;
    const line = this.#next();
    fs.appendFileSync(this.file, line.slice(0, 3));
    this.#unwritten = line.slice(3);
  }

  rotate(): void {
    if (this.#unwritten !== '') this.line();
    for (let n = this.#rotations++; n > 0; n--)
      fs.renameSync(`${this.file}.${n}`, `${this.file}.${n + 1}`);
    fs[this.#how](this.file, `${this.file}.1`);
    fs.writeFileSync(this.file, '');
  }

  #next(): string {
    const line = `line ${this.lines.length}`;
    this.lines.push(line);
    return `${line}\n`;
  }
}

for (const how of ['renameSync', 'copyFileSync'] as const) {
  test(`each line is read once and in order under random rotations by ${how}`, async () => {
    const history = fc.asyncProperty(steps, async (chosen) => {
      using folder = fs.mkdtempDisposableSync(join(tmpdir(), 'odradek-rotation-'));
      const log = new Log(folder.path, how);
      await using source = await exampleSource('files#app-log', {
        file: log.file,
        'poll.interval.ms': '1',
        'batch.size': '1',
      });
      const records = await source.take(1);
      for (const step of chosen) {
        if (step === 'take') records.push(...(await source.takeUpTo(1, { timeoutMs: 2 })));
        else if (step === 'wait') await delay(1);
        else if (step === 'restart') {
          source.commit();
          await source.restart();
        } else log[step]();
      }
      log.line();
      records.push(
        ...(await source.takeUpTo(log.lines.length - records.length, { timeoutMs: 10_000 })),
      );
      assert.deepEqual(
        records.map(({ value }) => value),
        log.lines,
      );
    });
    await fc.assert(history, { numRuns: 50, endOnFailure: true });
  });
}
