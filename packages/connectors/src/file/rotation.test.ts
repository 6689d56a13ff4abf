/** Random histories of appends, rotations and restarts, which the source must read without a gap. */
import assert from 'node:assert/strict';
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'node:test';
import { setTimeout as delay } from 'node:timers/promises';
import { gzipSync } from 'node:zlib';
import { until } from '@odradek/world/testing';
import * as fc from 'fast-check';
import { exampleSource, valuesOf } from '../testing/examples.ts';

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
    const history = fc.property(steps, async (chosen) => {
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

for (const nameOf of [
  (n: number) => `access-2026-01-0${n}.log`,
  (n: number) => `access.${3 - n}.log`,
]) {
  test(`rotations to ${nameOf(1)} are read after a stop`, async () => {
    using folder = fs.mkdtempDisposableSync(join(tmpdir(), 'odradek-rotation-'));
    const file = join(folder.path, 'access.log');
    fs.writeFileSync(file, 'first\n');
    await using source = await exampleSource('files#app-log', { file, 'poll.interval.ms': '1' });
    await source.take(1);
    source.commit();
    for (const n of [1, 2]) {
      fs.appendFileSync(file, `rotated ${n}\n`);
      fs.utimesSync(file, 1_000_000 + n, 1_000_000 + n);
      fs.renameSync(file, join(folder.path, nameOf(n)));
    }
    fs.writeFileSync(file, 'live\n');
    await source.restart();
    assert.deepEqual(
      (await source.take(3)).map(({ value }) => value),
      ['rotated 1', 'rotated 2', 'live'],
    );
  });
}

test('a log that appears and is rotated during a stop is read whole, but not the past of an older one', async () => {
  using folder = fs.mkdtempDisposableSync(join(tmpdir(), 'odradek-rotation-'));
  const write = (name: string, ageSeconds: number): void => {
    const [path, time] = [join(folder.path, name), Date.now() / 1000 - ageSeconds];
    fs.writeFileSync(path, `${name}\n`);
    fs.utimesSync(path, time, time);
  };
  write('old.log.1', 120);
  write('old.log', 60);
  await using source = await exampleSource('files#app-log', {
    file: join(folder.path, '*.log'),
    'poll.interval.ms': '1',
  });
  const records = await source.take(1);
  source.commit();
  write('new.log.1', -1);
  write('new.log', -2);
  await source.restart();
  records.push(...(await source.take(2)));
  assert.deepEqual(
    records.map(({ value }) => value),
    ['old.log', 'new.log.1', 'new.log'],
  );
});

test('a rotated log is followed while no file has its name', async () => {
  using folder = fs.mkdtempDisposableSync(join(tmpdir(), 'odradek-rotation-'));
  const file = join(folder.path, 'app.log');
  fs.writeFileSync(file, 'a\n');
  await using source = await exampleSource('files#app-log', {
    file: folder.path,
    'poll.interval.ms': '1',
  });
  const records = await source.take(1);
  fs.renameSync(file, `${file}.1`);
  fs.appendFileSync(`${file}.1`, 'b\n');
  records.push(...(await source.take(1)));
  fs.writeFileSync(file, 'c\n');
  records.push(...(await source.take(1)));
  assert.deepEqual(
    records.map(({ value }) => value),
    ['a', 'b', 'c'],
  );
});

/** What the log has when the task stops, and the files that it finds afterwards, the oldest first. */
const holes = {
  'of a new log': [undefined, ['app.log.2.gz', 'app.log.1', 'app.log']],
  'of a log that was empty': ['', ['app.log.2.gz', 'app.log.1', 'app.log']],
  'between two numbers': ['a\n', ['app.log.3', 'app.log.1', 'app.log']],
  'between two dates': [
    'a\n',
    ['app.log-20240101', 'app.log-20240102.gz', 'app.log-20240103', 'app.log'],
  ],
} as const;

for (const [name, [before, [oldest, ...others]]] of Object.entries(holes)) {
  test(`a missing rotation ${name} is in the status`, async () => {
    using folder = fs.mkdtempDisposableSync(join(tmpdir(), 'odradek-rotation-'));
    const at = (file: string): string => join(folder.path, file);
    fs.writeFileSync(at('other.log'), 'x\n');
    if (before !== undefined) fs.writeFileSync(at('app.log'), before);
    await using source = await exampleSource('files#app-log', {
      file: at('*.log'),
      'poll.interval.ms': '1',
    });
    await source.take(before ? 2 : 1);
    source.commit();
    await source.stop();
    if (before !== undefined) fs.renameSync(at('app.log'), at(oldest));
    for (const [index, file] of [oldest, ...others].entries()) {
      fs.appendFileSync(at(file), `${file}\n`);
      const time = Date.now() / 1000 + 1 + index;
      fs.utimesSync(at(file), time, time);
    }
    await source.restart();
    await source.take(2);
    assert.match([...source.problems.values()].join(), /lines of it may be missing/);
  });
}

test('a rotation to a name that the glob matches is in the status', async () => {
  using folder = fs.mkdtempDisposableSync(join(tmpdir(), 'odradek-rotation-'));
  const at = (file: string): string => join(folder.path, file);
  fs.writeFileSync(at('app.log'), 'a\n');
  const settings = { file: at('*.log'), 'poll.interval.ms': '1' };
  await using source = await exampleSource('files#app-log', settings);
  await source.take(1);
  fs.renameSync(at('app.log'), at('app-2024-01-31.log'));
  await source.take(1);
  assert.match([...source.problems.values()].join(), /rotated from \S+app.log, so its lines/);
});

for (const name of ['app.log.1.gz', 'app.log.gz', 'app-2024-01-31.0.log.gz']) {
  test(`a rotation straight to ${name} is in the status, unless all of it was read`, async () => {
    for (const unread of ['b\n', '']) {
      using folder = fs.mkdtempDisposableSync(join(tmpdir(), 'odradek-rotation-'));
      const file = join(folder.path, 'app.log');
      fs.writeFileSync(file, 'a\n');
      await using source = await exampleSource('files#app-log', { file, 'poll.interval.ms': '1' });
      await source.take(1);
      source.commit();
      await source.stop();
      fs.writeFileSync(join(folder.path, name), gzipSync(`a\n${unread}`));
      fs.rmSync(file);
      fs.writeFileSync(file, 'c\n');
      await source.restart();
      assert.equal((await source.take(1))[0]?.value, 'c');
      assert.match([...source.problems.values()].join(), unread ? /may be missing/ : /^$/);
    }
  });
}

for (const [name, rotated, foreign] of [
  ['gate1.log', 'gate1.log.1', 'gate10.log.1'],
  ['gate1.log', 'gate1-2024-01-31.log', 'gate10-2024-01-31.log'],
  ['access.node1', 'access.node1.1', 'access.node2.1'],
] as const) {
  test(`${foreign} is not read as a rotation of ${name}`, async () => {
    using folder = fs.mkdtempDisposableSync(join(tmpdir(), 'odradek-rotation-'));
    const at = (file: string): string => join(folder.path, file);
    fs.writeFileSync(at(name), 'a\n');
    await using source = await stoppedAfter(1, at(name));
    fs.appendFileSync(at(name), 'b\n');
    fs.utimesSync(at(name), 1000, 1000);
    fs.renameSync(at(name), at(rotated));
    fs.writeFileSync(at(foreign), 'foreign\n');
    fs.writeFileSync(at(name), 'c\n');
    await source.restart();
    assert.deepEqual(await valuesOf(source, 2), ['b', 'c']);
  });
}

test('another log with the same beginning is not taken for the copy of a truncated one', async () => {
  using folder = fs.mkdtempDisposableSync(join(tmpdir(), 'odradek-rotation-'));
  const at = (file: string): string => join(folder.path, file);
  fs.writeFileSync(at('gate.log'), 'banner\n');
  await using source = await stoppedAfter(1, at('gate.log'));
  fs.writeFileSync(at('gate.log.1'), 'banner\nb\n');
  fs.utimesSync(at('gate.log.1'), 1000, 1000);
  fs.writeFileSync(at('gate2.log'), 'banner\nforeign\n');
  fs.writeFileSync(at('gate.log'), 'c\n');
  await source.restart();
  assert.deepEqual(await valuesOf(source, 2), ['b', 'c']);
});

for (const [how, before] of [
  ['renameSync', 'a\n'],
  ['renameSync', ''],
  ['copyFileSync', 'a\n'],
] as const) {
  test(`a rotation by ${how} into another directory after ${before.length} bytes is in the status`, async () => {
    using folder = fs.mkdtempDisposableSync(join(tmpdir(), 'odradek-rotation-'));
    const at = (file: string): string => join(folder.path, file);
    fs.mkdirSync(at('old'));
    fs.writeFileSync(at('app.log'), before);
    fs.writeFileSync(at('other.log'), 'x\n');
    await using source = await stoppedAfter(before ? 2 : 1, at('*.log'));
    fs.appendFileSync(at('app.log'), 'b\n');
    fs[how](at('app.log'), at('old/app.log.1'));
    fs.writeFileSync(at('app.log'), 'c\n');
    await source.restart();
    assert.deepEqual(await valuesOf(source, 1), ['c']);
    assert.match([...source.problems.values()].join(), /app.log was .* may be missing.*noolddir/);
  });
}

/** The files that appear, what the log has afterwards, the lines that are read, and the status. */
const afterEmpty = {
  'is copied beside itself': [{ 'app.log.1': 'b\n' }, 'c\n', ['b', 'c'], /^$/],
  'is compressed': [{ 'app.log.1.gz': gzipSync('b\n') }, 'c\n', ['c'], /1.gz is not read/],
  'is copied to a date': [{ 'app-20240131.log': 'b\n' }, 'c\n', ['c'], /31.log is not read/],
  'is copied to a folder': [{ 'old/app.log.1': 'b\n' }, 'c\n', ['c'], /old.app.log.1 is not read/],
  'is emptied without a copy': [{}, '', [], /has changed and is empty, so lines may be missing/],
  'is compressed while empty': [{ 'app.log.1.gz': gzipSync('') }, '', [], /^$/],
  'only grows': [
    { 'old/app.log': '', 'old/app.log.1': 'b\n', 'app-2.log': 'b\n' },
    'c\n',
    ['c'],
    /^$/,
  ],
} as const;

for (const [name, [copies, content, lines, status]] of Object.entries(afterEmpty)) {
  test(`the status is true of a log that was last seen empty and ${name}`, async () => {
    using folder = fs.mkdtempDisposableSync(join(tmpdir(), 'odradek-rotation-'));
    const at = (file: string): string => join(folder.path, file);
    fs.mkdirSync(at('old'));
    fs.writeFileSync(at('app.log'), '');
    fs.utimesSync(at('app.log'), 1000, 1000);
    fs.writeFileSync(at('other.log'), 'x\n');
    await using source = await stoppedAfter(1, at('{app,other}.log'));
    for (const [file, bytes] of Object.entries(copies)) fs.writeFileSync(at(file), bytes);
    fs.writeFileSync(at('app.log'), content);
    fs.appendFileSync(at('other.log'), 'y\n');
    await source.restart();
    assert.deepEqual(await valuesOf(source, lines.length + 1), [...lines, 'y']);
    assert.match([...source.problems.values()].join(), status);
  });
}

async function stoppedAfter(count: number, file: string): ReturnType<typeof exampleSource> {
  const source = await exampleSource('files#app-log', { file, 'poll.interval.ms': '1' });
  await source.take(count);
  source.commit();
  await source.stop();
  return source;
}

for (const [naming, first, older, newer] of [
  ['numbers', '.1', '.2', '.1'],
  ['rising numbers', '.1', '.1', '.2'],
  ['dates', '-20240130', '-20240130', '-20240131'],
] as const) {
  for (const isStopped of [false, true]) {
    test(`a late write does not change the order of files with ${naming}, ${isStopped ? 'stopped' : 'running'}`, async () => {
      using folder = fs.mkdtempDisposableSync(join(tmpdir(), 'odradek-rotation-'));
      const file = join(folder.path, 'app.log');
      const clock = join(folder.path, 'clock');
      const nextTick = () =>
        until('the clock of the file system has moved', () => {
          fs.writeFileSync(clock, 'tick');
          return fs.statSync(clock).mtimeMs > fs.statSync(file).mtimeMs;
        });
      fs.writeFileSync(file, 'a\n');
      await using source = await exampleSource('files#app-log', { file, 'poll.interval.ms': '1' });
      const lines = await valuesOf(source, 1);
      source.commit();
      if (isStopped) await source.stop();
      await nextTick();
      fs.renameSync(file, file + first);
      fs.writeFileSync(file, 'b\n');
      if (!isStopped) lines.push(...(await valuesOf(source, 1)));
      await nextTick();
      fs.appendFileSync(file + first, 'late\n');
      if (!isStopped) lines.push(...(await valuesOf(source, 1)));
      fs.renameSync(file + first, file + older);
      fs.renameSync(file, file + newer);
      fs.writeFileSync(file, 'c\n');
      if (isStopped) await source.restart();
      while (lines.at(-1) !== 'c') lines.push(...(await valuesOf(source, 1)));
      assert.deepEqual(lines, isStopped ? ['a', 'late', 'b', 'c'] : ['a', 'b', 'late', 'c']);
    });
  }
}

test('a program that keeps its file through several rotations is followed, also after a restart', async () => {
  using folder = fs.mkdtempDisposableSync(join(tmpdir(), 'odradek-rotation-'));
  const file = join(folder.path, 'app.log');
  fs.writeFileSync(file, '0\n');
  await using source = await exampleSource('files#app-log', { file, 'poll.interval.ms': '1' });
  await source.take(1);
  for (const count of [1, 2, 3]) {
    for (let n = count - 1; n > 0; n--) fs.renameSync(`${file}.${n}`, `${file}.${n + 1}`);
    fs.renameSync(file, `${file}.1`);
    fs.writeFileSync(file, `${count}\n`);
    assert.deepEqual(await valuesOf(source, 1), [`${count}`]);
    fs.appendFileSync(`${file}.${count}`, `late ${count}\n`);
    assert.deepEqual(await valuesOf(source, 1), [`late ${count}`]);
  }
  source.commit();
  await source.stop();
  fs.appendFileSync(`${file}.3`, 'while stopped\n');
  fs.writeFileSync(`${file}.2.gz`, gzipSync('1\nnever read\n'));
  fs.rmSync(`${file}.2`);
  fs.appendFileSync(file, 'end\n');
  await source.restart();
  assert.deepEqual(await valuesOf(source, 2), ['while stopped', 'end']);
  assert.match([...source.problems.values()].join(), /lines of it may be missing/);
});

test('the zeros before the line of a program that does not append are left out', async () => {
  using folder = fs.mkdtempDisposableSync(join(tmpdir(), 'odradek-rotation-'));
  const file = join(folder.path, 'app.log');
  await using program = await fs.promises.open(file, 'w');
  await program.write(`${'x'.repeat(999)}\n`.repeat(2000));
  await using source = await exampleSource('files#app-log', { file, 'poll.interval.ms': '1' });
  await source.take(2000);
  fs.copyFileSync(file, `${file}.1`);
  fs.truncateSync(file);
  await program.write('a\nb\n');
  assert.deepEqual(await valuesOf(source, 2), ['a', 'b']);
  assert.match(source.logged.join(), /skipped the zero bytes/);
});

test('a slow upload in place that brings all that was read adds only its new rows', async () => {
  using folder = fs.mkdtempDisposableSync(join(tmpdir(), 'odradek-rotation-'));
  const file = join(folder.path, 'north.csv');
  fs.writeFileSync(file, 'n\n1\n2\n');
  await using source = await exampleSource('files#prices', {
    file: folder.path,
    'poll.interval.ms': '1',
    'last.line.wait.ms': '60000',
  });
  await source.take(2);
  fs.writeFileSync(file, 'n\n1\n');
  // Each look reads the files in the order of their names, so the second record shows a whole look.
  for (const name of ['x', 'y']) {
    fs.writeFileSync(join(folder.path, `${name}.csv`), `n\n${name}\n`);
    assert.deepEqual(await valuesOf(source, 1), [{ n: name }]);
  }
  fs.appendFileSync(file, '2\n3\n');
  assert.deepEqual(await valuesOf(source, 1), [{ n: '3' }]);
});

test('a copy is read although the truncated file begins with the same banner', async () => {
  using folder = fs.mkdtempDisposableSync(join(tmpdir(), 'odradek-rotation-'));
  const file = join(folder.path, 'app.log');
  let seconds = Date.now() / 1000 - 100;
  const write = (path: string, text: string): void => {
    fs.writeFileSync(path, text);
    fs.utimesSync(path, ++seconds, seconds);
  };
  write(file, 'banner\n');
  await using source = await exampleSource('files#app-log', { file, 'poll.interval.ms': '1' });
  await source.take(1);
  source.commit();
  await source.stop();
  write(`${file}.3`, 'banner\n');
  write(`${file}.2`, 'banner\na\n');
  write(`${file}.1`, 'banner\nb\n');
  write(file, 'banner\nc\n');
  await source.restart();
  assert.equal((await valuesOf(source, 6)).join(' '), 'banner a banner b banner c');
  // A copy without a truncation is a backup.
  source.commit();
  await source.stop();
  write(`${file}.4`, 'banner\nc\nd\n');
  write(file, 'banner\nc\nd\ne\n');
  await source.restart();
  assert.equal((await valuesOf(source, 2)).join(' '), 'd e');
  assert.deepEqual([await source.takeUpTo(1, { timeoutMs: 50 }), source.problems.size], [[], 0]);
});

test('a late write to a renamed file with the same banner does not make it a copy', async () => {
  using folder = fs.mkdtempDisposableSync(join(tmpdir(), 'odradek-rotation-'));
  const file = join(folder.path, 'app.log');
  let seconds = Date.now() / 1000 - 100;
  const append = (path: string, text: string): void => {
    fs.appendFileSync(path, text);
    fs.utimesSync(path, ++seconds, seconds);
  };
  append(file, 'banner\na\n');
  await using source = await exampleSource('files#app-log', { file, 'poll.interval.ms': '1' });
  await source.take(2);
  fs.renameSync(file, `${file}.1`);
  append(`${file}.new`, 'banner\n');
  fs.renameSync(`${file}.new`, file);
  await source.take(1);
  source.commit();
  await source.stop();
  append(`${file}.1`, 'late\n');
  append(file, 'b\n');
  await source.restart();
  assert.deepEqual(await valuesOf(source, 2), ['late', 'b']);
});

test('rotated files that were copied without their times are read by their names', async () => {
  using folder = fs.mkdtempDisposableSync(join(tmpdir(), 'odradek-rotation-'));
  const [logs, former] = [join(folder.path, 'logs'), join(folder.path, 'former')];
  fs.mkdirSync(logs);
  const log = new Log(logs, 'renameSync');
  await using source = await exampleSource('files#app-log', { file: log.file });
  const rotate = (): void => {
    log.rotate();
    log.line();
  };
  await source.take(1);
  for (const _ of [1, 2]) {
    rotate();
    await source.take(1);
  }
  source.commit();
  await source.stop();
  for (const _ of [1, 2]) rotate();
  fs.renameSync(logs, former);
  fs.mkdirSync(logs);
  for (const name of fs.readdirSync(former).sort()) {
    // The clock of a file system ticks only every few milliseconds.
    await delay(10);
    fs.writeFileSync(join(logs, name), fs.readFileSync(join(former, name)));
  }
  await source.restart();
  assert.deepEqual(await valuesOf(source, 2), log.lines.slice(3));
  assert.match([...source.problems.values()].join(), /copied without their times/);
});
