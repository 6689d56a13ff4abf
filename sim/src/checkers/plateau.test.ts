import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import test from 'node:test';
import { promisify } from 'node:util';
import { Plateau } from './plateau.ts';

function growingOf(figureOn: (day: number) => number): string[] {
  const plateau = new Plateau(1.1);
  for (let day = 1; day <= 100; day++) plateau.add(day / 100, new Map([['x', figureOn(day)]]));
  return plateau.growing();
}

test('a figure may fill up, rise and fall, or have a peak', () => {
  assert.deepEqual(
    growingOf((day) => 100 * Math.min(day, 40)),
    [],
  );
  assert.deepEqual(
    growingOf((day) => 100 * (day % 14)),
    [],
  );
  assert.deepEqual(
    growingOf((day) => (day === 100 ? 1000 : 0)),
    [],
  );
});

test('a figure that keeps growing is named, also beneath a cycle or after a late start', () => {
  assert.deepEqual(
    growingOf((day) => day),
    ['x: 50, then 76'],
  );
  assert.equal(growingOf((day) => 100 * (day % 7) + 50 * day).length, 1);
  assert.equal(growingOf((day) => Math.max(0, day - 55)).length, 1);
});

test('too few figures are an error, not a plateau', () => {
  assert.throws(() => new Plateau(1.1).growing(), /needs figures/);
});

/** In a process of its own: other tests leave a large heap, which takes long to count. */
const program = `
  import { takeCensus } from './census.ts';
  import { Plateau } from './plateau.ts';
  class Node {
    #byId = new Map();
    #offsets = [];
    #recent = [];
    #never = Promise.withResolvers();
    serve(id) {
      this.#byId.set(id, id);
      this.#offsets.push(id + 2 ** 32);
      this.#recent = [...this.#recent.slice(-50), { id }];
      this.#never.promise.then(function waiting() {});
    }
  }
  const kept = new Set();
  const note = (id) => kept.add(id);
  const [node, plateau] = [new Node(), new Plateau(1.1)];
  // The first one loads what a census needs.
  await takeCensus([]);
  for (const part of [0.5, 1]) {
    for (let id = 1000 * part; id < 1000 * part + 500; id++) {
      node.serve(id);
      note(id);
    }
    // The stack refers to the set meanwhile.
    let census;
    kept.forEach(() => (census ??= takeCensus(['Plateau'])));
    plateau.add(part, await census);
  }
  console.log(JSON.stringify(plateau.growing().map((line) => line.replace(/: .*/, ''))));
`;

test('a census finds leaks in private fields, closures and promises, and nothing else', async () => {
  // As on a busy machine, the compiler still holds parts of one census during the next.
  const args = ['--concurrent-recompilation-delay=2000', '--input-type=module', '--eval', program];
  const { stdout } = await promisify(execFile)(process.execPath, args, {
    cwd: import.meta.dirname,
  });
  // Whether the total stands out depends on how much Node itself holds.
  const names = (JSON.parse(stdout) as string[]).filter((name) => name !== 'objects').sort();
  assert.deepEqual(names, [
    'Promise',
    'entries of Node.#byId',
    'entries of Node.#offsets',
    'entries of the variable kept',
    'waiting()',
  ]);
});
