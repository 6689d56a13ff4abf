import assert from 'node:assert/strict';
import test, { suite } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { testWorld } from '../testing/metadata-node.ts';
import { type AuditLine, auditLine } from './audit-line.ts';
import { type AuditOutlet, AuditQueue } from './audit-queue.ts';

/** A place that can be told to fail, or to take its time. */
class Place implements AuditOutlet {
  readonly name = 'place';
  readonly written: string[] = [];
  failsWith: string | undefined;
  failureMsUsual = 0;
  atOnceMax = Number.POSITIVE_INFINITY;
  isClosed = false;
  #held: PromiseWithResolvers<void> | undefined;

  hold(): void {
    this.#held = Promise.withResolvers();
  }

  release(): void {
    this.#held?.resolve();
    this.#held = undefined;
  }

  async write(lines: readonly AuditLine[]): Promise<number> {
    await this.#held?.promise;
    if (this.failsWith !== undefined) throw new Error(this.failsWith);
    const taken = lines.slice(0, this.atOnceMax);
    for (const { bytes } of taken) this.written.push(wordOf(bytes));
    return taken.length;
  }

  close(): void {
    this.isClosed = true;
  }
}

function wordOf(bytes: Buffer): string {
  const { detail } = JSON.parse(bytes.toString()) as { detail: { word: string } };
  return detail.word;
}

function line(word: string): AuditLine {
  return auditLine(1, 0, { event: 'audit', detail: { word } });
}

const lineBytes = line('a').bytes.length;

function stage(bytesMax = 100 * lineBytes) {
  const world = testWorld();
  const place = new Place();
  const missing = (count: number): AuditLine => line(`${count} are missing`);
  const queue = new AuditQueue(world, place, { bytesMax, missing });
  /** So much time goes by, and all that it brings about is done. */
  const pass = async (ms: number): Promise<void> => {
    world.clock.pass(ms);
    await setImmediate();
  };
  return { world, place, queue, pass };
}

suite('the queue of the audit log', () => {
  test('collects lines and writes them in order', async () => {
    const { place, queue, pass } = stage();
    place.atOnceMax = 2;
    for (const word of ['a', 'b', 'c']) queue.add(line(word));
    assert.deepEqual(place.written, []);
    assert.equal(queue.queuedBytes, 3 * lineBytes);
    await pass(50);
    assert.deepEqual(place.written, ['a', 'b', 'c']);
    assert.deepEqual([queue.written, queue.queuedBytes], [3, 0]);
  });

  test('drops and counts lines when it is full, and reports them when there is room', async () => {
    const { world, place, queue, pass } = stage(3 * lineBytes);
    place.hold();
    for (const word of ['a', 'b', 'c', 'd', 'e']) queue.add(line(word));
    assert.equal(queue.dropped, 2);
    assert.equal(world.complaints.length, 1, 'the log is told once');
    await pass(50);
    queue.add(line('f'));
    assert.equal(queue.dropped, 3, 'what is being written still takes room');
    place.release();
    await pass(0);
    queue.add(line('g'));
    await pass(50);
    assert.deepEqual(place.written, ['a', 'b', 'c', '3 are missing', 'g']);
  });

  test('writes a failed batch again, and logs the first failure', async () => {
    const { world, place, queue, pass } = stage();
    place.failsWith = 'ENOSPC';
    queue.add(line('a'));
    await pass(50);
    queue.add(line('b'));
    for (let second = 0; second < 3; second++) await pass(1000);
    assert.deepEqual(place.written, []);
    assert.equal(queue.failures, 4);
    assert.deepEqual(world.complaints, ['cannot write the audit log']);
    place.failsWith = undefined;
    await pass(1000);
    assert.deepEqual(place.written, ['a', 'b']);
    assert.equal(queue.dropped, 0);
  });

  test('logs no failure that is as short as a change of leaders, but a longer one', async () => {
    const { world, place, queue, pass } = stage();
    place.failureMsUsual = 5000;
    const failFor = async (seconds: number): Promise<void> => {
      place.failsWith = 'NOT_LEADER_OR_FOLLOWER';
      queue.add(line('a'));
      for (let second = 0; second < seconds; second++) await pass(1000);
      place.failsWith = undefined;
      await pass(1000);
    };
    await failFor(4);
    await failFor(4);
    assert.deepEqual(world.complaints, []);
    await failFor(8);
    assert.deepEqual(world.complaints, ['cannot write the audit log']);
    assert.deepEqual(place.written, ['a', 'a', 'a']);
  });

  test('writes the remaining lines when it stops', async () => {
    const { place, queue } = stage();
    queue.add(line('a'));
    await queue.stop();
    assert.deepEqual(place.written, ['a']);
    assert.ok(place.isClosed);
  });

  test('stops after a time limit if the outlet does not respond', async () => {
    const { world, place, queue, pass } = stage();
    place.hold();
    queue.add(line('a'));
    const stopped = queue.stop();
    await pass(5000);
    await stopped;
    assert.deepEqual(world.complaints, ['audit log lines were lost: they could not be written']);
  });

  test('stops if the outlet fails', async () => {
    const { place, queue } = stage();
    place.failsWith = 'EIO';
    queue.add(line('a'));
    await queue.stop();
    assert.ok(place.isClosed);
    assert.equal(queue.failures, 1);
  });
});
