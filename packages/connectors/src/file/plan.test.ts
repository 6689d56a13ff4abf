/** Random histories of a log on a file system in memory, which is read as the plan says. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { crc32 } from 'node:zlib';
import * as fc from 'fast-check';
import type { FileOffset } from './open-file.ts';
import { type Entry, plan } from './plan.ts';

const LIVE = '/logs/app.log';
/** More than a second, which is all that some programs keep of a file's time. */
const TICK_MS = 2000;

/** The name of the rotation with this index, when there are so many. */
const namings = {
  'falling numbers': (index: number, count: number) => `${LIVE}.${count - index}`,
  'rising numbers': (index: number) => `${LIVE}.${index + 1}`,
  dates: (index: number) => `${LIVE}-${20_240_101 + index}`,
};

interface File {
  readonly ino: number;
  readonly birthtimeMs: number;
  mtimeMs: number;
  text: string;
  fate?: 'compressed' | 'deleted';
}

interface Scheme {
  readonly how: 'rename' | 'copytruncate';
  readonly naming: keyof typeof namings;
  /** Whether each file begins with the same line. */
  readonly hasBanner: boolean;
}

class Log {
  readonly written: string[] = [];
  readonly read: string[] = [];
  hasDoubt = false;
  readonly #scheme: Scheme;
  readonly #rotated: File[] = [];
  #nowMs = 0;
  #live: File;
  #offset: FileOffset;

  constructor(scheme: Scheme) {
    this.#scheme = scheme;
    this.#live = this.#create('');
    this.#offset = offsetIn(this.#live, 0);
  }

  write(): void {
    if (this.#scheme.hasBanner && this.#live.text === '') this.#append('banner');
    this.#append(`line ${this.written.length}`);
  }

  rotate(): void {
    if (this.#scheme.how === 'rename') {
      this.#rotated.push(this.#live);
      this.#live = this.#create('');
      return;
    }
    this.#rotated.push(this.#create(this.#live.text));
    Object.assign(this.#live, { text: '', mtimeMs: this.#tick() });
  }

  /** Of the oldest file, as logrotate does. */
  retire(fate: 'compressed' | 'deleted'): void {
    Object.assign(this.#rotated.find((file) => file.fate === undefined) ?? {}, { fate });
  }

  /** Reads up to so many lines, as a task that stops after them. */
  poll(count: number): void {
    const nameOf = namings[this.#scheme.naming];
    const beside = this.#rotated.flatMap((file, index, { length }) =>
      file.fate === 'deleted' ? [] : entryOf(file, nameOf(index, length)),
    );
    const live = entryOf(this.#live, LIVE);
    const main = this.#offset;
    const fits = live.fingerprints.get(main.position) === main.checksum;
    const { files, resumes, doubt } = plan({ live, fits, beside, below: [] }, { main, left: [] });
    this.hasDoubt ||= doubt !== undefined;
    const limit = this.read.length + count;
    for (const [index, { stats }] of files.entries()) {
      const file = [this.#live, ...this.#rotated].find(({ ino }) => ino === stats.ino)!;
      if (index === 0 && !resumes) this.#offset = offsetIn(file, 0);
      let position = index === 0 ? this.#offset.position : 0;
      for (const line of file.text.slice(position).split('\n').slice(0, -1)) {
        if (this.read.length === limit) return;
        this.read.push(line);
        this.#offset = offsetIn(file, (position += line.length + 1));
      }
    }
  }

  #append(line: string): void {
    this.written.push(line);
    Object.assign(this.#live, { text: `${this.#live.text}${line}\n`, mtimeMs: this.#tick() });
  }

  #create(text: string): File {
    const nowMs = this.#tick();
    return { ino: nowMs, birthtimeMs: nowMs, mtimeMs: nowMs, text };
  }

  #tick(): number {
    return (this.#nowMs += TICK_MS);
  }
}

function offsetIn({ ino, mtimeMs, text }: File, position: number): FileOffset {
  return { position, checksum: crc32(text.slice(0, position)), inode: ino, modified: mtimeMs };
}

function entryOf({ text, fate, ...file }: File, path: string): Entry {
  const stats = { ...file, dev: 1, ctimeMs: file.mtimeMs, size: text.length };
  if (fate === 'compressed')
    return {
      path: `${path}.gz`,
      stats: { ...stats, ino: file.ino + 1 },
      fingerprints: new Map(),
      gzippedSize: text.length,
    };
  const ends = [0, ...Array.from(text.matchAll(/\n/g), ({ index }) => index + 1)];
  return { path, stats, fingerprints: new Map(ends.map((at) => [at, crc32(text.slice(0, at))])) };
}

type Step = 'write' | 'rotate' | 'compressed' | 'deleted' | number;

async function check(
  more: readonly Step[],
  hasBanner: boolean,
  verify: (log: Log) => void,
): Promise<void> {
  const schemes = fc.record({
    how: fc.constantFrom('rename', 'copytruncate'),
    naming: fc.constantFrom('falling numbers', 'rising numbers', 'dates'),
    hasBanner: fc.constantFrom(false, hasBanner),
  });
  const step = fc.constantFrom<Step>('write', 'write', 'rotate', 1, 2, Infinity, ...more);
  const history = fc.property(
    schemes,
    fc.array(step, { maxLength: 40, size: 'max' }),
    (scheme, steps) => {
      const log = new Log(scheme);
      for (const each of [...steps, 'write', Infinity] as const) {
        if (typeof each === 'number') log.poll(each);
        else if (each === 'write' || each === 'rotate') log[each]();
        else log.retire(each);
      }
      verify(log);
    },
  );
  await fc.assert(history, { numRuns: 1000, seed: 1 });
}

test('while the rotated files stay, each line is read once and in order, without a doubt', () =>
  check([], true, ({ read, written, hasDoubt }) =>
    assert.deepEqual({ read, hasDoubt }, { read: written, hasDoubt: false }),
  ));

test('if rotated files are compressed, no line is repeated, and none is missing without a doubt', () =>
  check(['compressed'], false, ({ read, written, hasDoubt }) =>
    assert.deepEqual(read, hasDoubt ? written.filter((line) => read.includes(line)) : written),
  ));

test('if rotated files are deleted, no line is repeated or out of order', () =>
  check(['compressed', 'deleted'], false, ({ read, written }) =>
    assert.deepEqual(
      read,
      written.filter((line) => read.includes(line)),
    ),
  ));

function planOf(main: FileOffset, live: File, beside: Readonly<Record<string, File>>) {
  const entry = entryOf(live, LIVE);
  const { files, resumes, doubt } = plan(
    {
      live: entry,
      fits: entry.fingerprints.get(main.position) === main.checksum,
      beside: Object.entries(beside).map(([suffix, file]) => entryOf(file, LIVE + suffix)),
      below: [],
    },
    { main, left: [] },
  );
  return { suffixes: files.map(({ path }) => path.slice(LIVE.length)), resumes, doubt };
}

function fileAt(ms: number, text: string): File {
  return { ino: ms, birthtimeMs: ms, mtimeMs: ms, text };
}

test('late writes neither bring back an older rotation, nor reorder the unread ones', () => {
  const read = fileAt(2, 'b\n');
  const { suffixes } = planOf(offsetIn(read, 2), fileAt(5, 'e\n'), {
    '.3': read,
    '.1': fileAt(4, 'd\n'),
    '.2': { ...fileAt(3, 'c\nlate\n'), mtimeMs: 6 },
    '.4': { ...fileAt(1, 'a\nlate\n'), mtimeMs: 7 },
  });
  assert.deepEqual(suffixes, ['.3', '.2', '.1', '']);
});

test("an editor's backup is no rotation, although it has the inode that was read", () => {
  const read = fileAt(1, 'a\n');
  assert.deepEqual(planOf(offsetIn(read, 2), fileAt(2, 'a\nb\n'), { '~': read }), {
    suffixes: [''],
    resumes: true,
    doubt: undefined,
  });
});

test('a compressed file is not read, although it has got the inode of an empty log', () => {
  const compressed: File = { ...fileAt(3, 'a\n'), ino: 0, fate: 'compressed' };
  const { suffixes, doubt } = planOf(offsetIn(fileAt(1, ''), 0), fileAt(4, 'b\n'), {
    '.1': compressed,
  });
  assert.deepEqual([suffixes, doubt?.type], [[''], 'rotation gone']);
});
