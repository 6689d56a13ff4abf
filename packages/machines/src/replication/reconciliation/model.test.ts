/**
 * A follower among leader changes in every phase, crashes, lost tails, restores, compaction, retention,
 * the tier, a full disk, lost responses and late results. Whatever happens, it only appends to a prefix
 * of its leader's log, sets aside what may have been acknowledged, and catches up once it is calm.
 */
import assert from 'node:assert/strict';
import test from 'node:test';
import * as fc from 'fast-check';
import { FollowerModel } from '../testing/follower-model.ts';
import { NOTES, type Note } from './events.ts';

const RUNS = 2000;
/** Random histories are too unlikely to reach these. `step.test.ts` has them. */
const UNLIKELY: ReadonlySet<Note> = new Set([
  'last batch is compacted, and the replica electable',
  'within the range of the leader after all',
  'gaps are among uncommitted records',
  'electable again before the refill',
]);

const ACTIONS = {
  work: [40, (model) => model.work('answered')],
  loseResponse: [3, (model) => model.work('lost')],
  workLong: [1, (model, n) => model.repeat(60, n % 2 === 0 ? 'lost' : 'answered')],
  deliverStale: [4, (model) => model.deliverStaleResult()],
  produce: [10, (model, n) => model.produce(n)],
  advance: [3, (model, n) => model.advance(n)],
  commit: [6, (model) => model.commit()],
  compact: [4, (model, n) => model.compact(n)],
  expire: [2, (model, n) => model.deleteOnLeader(n)],
  upload: [2, (model, n) => model.moveToTier(n)],
  elect: [3, (model, n) => model.elect('clean', n)],
  electUnclean: [2, (model, n) => model.elect('unclean', n)],
  restore: [3, (model, n) => model.elect('restored', n)],
  lead: [1, (model, n) => model.lead(n)],
  crash: [2, (model, n) => model.crash(n)],
  metadata: [4, (model, n) => model.updateMetadata(n)],
  passTime: [4, (model) => model.passTime()],
  toggleRoom: [1, (model) => model.toggleRoom()],
  damageLeader: [1, (model) => model.toggleDamage()],
  shortage: [1, (model) => model.failNextTask()],
} as const satisfies Record<string, readonly [number, (model: FollowerModel, n: number) => void]>;

const names = Object.keys(ACTIONS) as (keyof typeof ACTIONS)[];
const action = fc.tuple(
  fc.constantFrom(...names.flatMap((name) => Array.from({ length: ACTIONS[name][0] }, () => name))),
  fc.noBias(fc.nat(59)),
);
const history = fc.array(fc.noBias(action), { maxLength: 200, size: 'max' });
const kind = fc.constantFrom(
  'plain',
  'compacted',
  'compacted',
  'tiered',
  'without epochs' as const,
);

test("a follower ends with its leader's records, and loses none that may be acknowledged", async () => {
  const notes = new Set<Note>();
  await fc.assert(
    fc.property(kind, history, (topic, actions) => {
      const model = new FollowerModel(topic, notes);
      for (const [name, n] of actions) ACTIONS[name][1](model, n);
      model.calmDown();
    }),
    { seed: 1, numRuns: RUNS },
  );
  const missed = NOTES.filter((note) => !notes.has(note) && !UNLIKELY.has(note));
  assert.deepEqual(missed, [], 'the model reaches every rule');
  assert.deepEqual(notes.difference(new Set(NOTES)), new Set(), 'every rule is listed');
});
