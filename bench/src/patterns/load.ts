/**
 * `node load.ts EVENTS_FILE GRACE_MS`: one task that deserializes events and matches a three-step
 * pattern, without a broker. The first half of the events warms up. The second half is timed, with
 * one commit that encodes the whole state for the changelog.
 *
 * Prints the number of matches, the seconds and the CPU seconds.
 */
import { readFileSync } from 'node:fs';
import { serdes } from '@odradek/client';
import { StreamsBuilder } from '@odradek/streams';
import { NO_HEADERS } from '../../../packages/streams/src/records/headers.ts';
import { Task } from '../../../packages/streams/src/task/task.ts';

const EVENT_SIZE = 8;
const EVENTS_PER_MS = 100;
const START_MS = 1_800_000_000_000;

const [file = '', graceMs] = process.argv.slice(2);
const events = readFileSync(file);
const count = events.length / EVENT_SIZE;

let matchCount = 0;
const builder = new StreamsBuilder();
builder
  .stream('events', { key: serdes.string, value: serdes.string })
  .match(
    (pattern) =>
      pattern('a')
        .where((event) => event[0] === 'a')
        .followedBy('b')
        .where((event) => event[0] === 'b')
        .followedBy('c')
        .where((event) => event[0] === 'c')
        .within({ seconds: 5 }),
    { graceMs: Number(graceMs) },
  )
  .matches.foreach(() => matchCount++);
const topology = builder.build();
const task = new Task(topology, topology.nodes.values(), {
  applicationId: 'bench',
  partition: 0,
  emitEveryMs: 0,
  nowMs: Date.now,
  output: { write: () => undefined },
});

processRange(0, count / 2);
const [startMs, startCpu] = [performance.now(), process.cpuUsage()];
processRange(count / 2, count);
const { user, system } = process.cpuUsage(startCpu);
console.log(`${matchCount} ${(performance.now() - startMs) / 1e3} ${(user + system) / 1e6}`);

function processRange(from: number, to: number): void {
  let offset = from - 1;
  task.add('events', {
    next() {
      if (++offset >= to) return undefined;
      const value = events.subarray(offset * EVENT_SIZE, (offset + 1) * EVENT_SIZE);
      const timestamp = START_MS + Math.floor(offset / EVENTS_PER_MS);
      return { offset, timestamp, key: value.subarray(1), value, headers: NO_HEADERS };
    },
  });
  while (task.process());
  task.flush();
}
