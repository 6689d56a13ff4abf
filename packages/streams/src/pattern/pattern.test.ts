/** What the comparison with Flink CEP in interop/processing/flink-cep does not cover. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { serdes } from '@odradek/client/any-world';
import * as fc from 'fast-check';
import {
  type Matched,
  pattern,
  type StepType,
  StreamsBuilder,
  TopologyTestDriver,
} from '../index.ts';
import type { PatternOver } from './pattern.ts';

const texts = { key: serdes.string, value: serdes.string };
const bytes = { key: serdes.buffer, value: serdes.buffer };
const is = (type: string) => (event: string) => event.startsWith(type);
const a = pattern('a').where(is('a'));

/** Events are written `a1`: their type and their timestamp. */
function start(
  sought: PatternOver<string, StepType>,
  options: Matched<string | null, string | null> = {},
) {
  const builder = new StreamsBuilder();
  builder
    .stream('in', texts)
    .match(sought, { store: 'state', ...options })
    .matches.mapValues((match) => Object.values(match).flat().join(''))
    .to('out', texts);
  const driver = new TopologyTestDriver(builder.build());
  const output = driver.createOutputTopic('out', texts);
  return {
    driver,
    changelog: () => driver.createOutputTopic('test-state-changelog', bytes).readAll(),
    send(events: string): string {
      for (const value of events.match(/\w+/g) ?? []) {
        const key = value.startsWith('z') ? 'other' : 'kü';
        driver
          .createInputTopic('in', texts)
          .pipeInput({ key, value, timestamp: Number(value.slice(1)) });
      }
      return output
        .readAll()
        .map(({ value }) => value)
        .join(' ');
    },
  };
}

test('a match has the types of its steps', () => {
  type Event = { type: 'order'; price: number } | { type: 'payment'; amount: number };
  const events = { key: serdes.string, value: serdes.json<Event>() };
  const builder = new StreamsBuilder();
  const { matches } = builder.stream('in', events).match((pattern) =>
    pattern('order')
      .where((event) => event.type === 'order')
      .followedBy('paid')
      .where((event) => event.type === 'payment')
      .times(2)
      .where((event, { order, paid }) => event.amount + (paid[0]?.amount ?? 0) <= order.price)
      .within({ seconds: 1 }),
  );
  const seen: unknown[] = [];
  matches.foreach(({ order, paid }) => seen.push(order.price, ...paid.map(({ amount }) => amount)));

  using driver = new TopologyTestDriver(builder.build());
  const input = driver.createInputTopic('in', events);
  input.pipeInput({ key: 'k', value: { type: 'order', price: 5 } });
  for (const amount of [3, 4, 2]) input.pipeInput({ key: 'k', value: { type: 'payment', amount } });
  assert.deepEqual(seen, [5, 3, 2]);
});

test('a malformed pattern is refused with the name of its step', () => {
  assert.throws(() => start(a.next('a')), /"a" of the pattern appears twice/);
  assert.throws(() => start(a.notFollowedBy('b')), /"b".*add within/);
  assert.throws(() => start(a.notNext('b').times(2)), /"b".*remove its quantifier/);
  assert.throws(() => start(a.optional().notNext('b')), /follows an optional step/);
  assert.throws(() => start(a.oneOrMore().greedy().next('b').optional()), /follows a greedy step/);
  assert.throws(() => a.times(3, 2), /cannot occur 3 to 2 times/);
  assert.throws(() => a.greedy(), /before greedy/);
  assert.throws(() => a.times(2).until(is('b')), /after oneOrMore/);
  assert.throws(() => a.within({}), /at least 1 ms/);
  assert.throws(() => start(a, { graceMs: -1 }), /graceMs is -1/);
});

test('an absence after a repetition matches without another event of the key', () => {
  const sought = a.timesOrMore(2).notFollowedBy('b').where(is('b')).within({ milliseconds: 9 });
  assert.equal(start(sought).send('a1 a2 z50'), 'a1a2');
  assert.equal(start(sought).send('a1 a2 b3 z50'), '');
});

test('each of several negative steps holds', () => {
  const notB = a.notFollowedBy('b').where(is('b'));
  const atEnd = notB.notFollowedBy('c').where(is('c')).within({ milliseconds: 9 });
  assert.equal(start(atEnd).send('a1 b2 a3 c4 a5 z50'), 'a5');
  const inMiddle = notB.notNext('c').where(is('c')).followedBy('d').where(is('d'));
  assert.equal(start(inMiddle).send('a1 x2 b3 a4 c5 a6 d7'), 'a6d7');
});

test('a notNext before optional steps waits for the next event', () => {
  const sought = a.notNext('b').where(is('b')).followedBy('c').where(is('c')).optional();
  assert.equal(start(sought).send('a1 b2 a3 c4'), 'a3 a3c4');
});

test('of matches with the same first and last event, a skip keeps the one that took events first', () => {
  const sought = a.oneOrMore().followedBy('b').where(is('b')).skipPastLastEvent();
  assert.equal(start(sought).send('a1 a2 a3 b4'), 'a1a2a3b4');
});

test('a pattern that explodes fails with its key, or drops its oldest partial matches', () => {
  const exploding = a.oneOrMore().allowCombinations().followedBy('b').where(is('b'));
  assert.throws(() => start(exploding).send('a1 '.repeat(40)), /key "kü" has \d+ partial matches/);
  assert.throws(() => start(a.oneOrMore(), { eventsMax: 5 }).send('a1 a2 a3'), /with 6 events/);
  assert.throws(
    () => start(a, { graceMs: 9, waitingMax: 2 }).send('a1 a2 a3'),
    /more than 2 events/,
  );

  const dropping = start(a.followedBy('b').where(is('b')), {
    partialMatchesMax: 2,
    onOverflow: 'drop',
  });
  assert.equal(dropping.send('a1 a2 a3 a4 b5'), 'a3b5 a4b5');
  assert.equal(dropping.driver.droppedCount, 2);
});

test('a changed key is repartitioned first', () => {
  const builder = new StreamsBuilder();
  builder
    .stream('in', texts)
    .selectKey((value) => value)
    .match(a, { ...texts, name: 'found' });
  assert.deepEqual([...builder.build().internalTopics.keys()], ['found-repartition']);
});

test('the state of another pattern is refused', () => {
  const before = start(a.next('b'));
  before.send('a1');
  const after = start(a.times(2).next('b'));
  after.driver.restore('state', before.changelog());
  assert.throws(() => after.send('a2'), /cannot restore test-state-changelog.*new name/);
});

test('a changelog that is cut anywhere can be restored, and is empty once all has timed out', async () => {
  const sought = a
    .oneOrMore()
    .followedBy('b')
    .where(is('b'))
    .within({ milliseconds: 9 })
    .skipToNext();
  const types = fc.array(fc.constantFrom('a', 'b', 'c'), { minLength: 1, maxLength: 20 });
  const property = fc.property(types, fc.nat(), (list, cut) => {
    const events = list.map((type, index) => type + index).join(' ');
    const first = start(sought, { graceMs: 3 });
    first.send(events);
    const kept = first.changelog().slice(0, cut % first.changelog().length);
    const second = start(sought, { graceMs: 3 });
    second.driver.restore('state', kept);
    second.send(events);
    second.driver.createInputTopic('in', texts).pipeInput({ timestamp: 100 });
    const compacted = new Map(
      [...kept, ...second.changelog()].map(({ key, value }) => [`${key}`, value]),
    );
    assert.deepEqual(
      [...compacted.keys()].filter((key) => compacted.get(key) !== null),
      ['t'],
    );
  });
  await fc.assert(property, { seed: 1, numRuns: 100 });
});
