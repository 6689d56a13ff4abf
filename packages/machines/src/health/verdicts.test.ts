import assert from 'node:assert/strict';
import test from 'node:test';
import * as fc from 'fast-check';
import type { BrokerView } from './suspects.ts';
import { type Cause, NO_PEER, type Symptom } from './symptoms.ts';
import { type Verdict, Verdicts } from './verdicts.ts';

type Symptoms = Readonly<Record<number, readonly Symptom[]>>;

const own = (cause: Cause, level = 1): Symptom => ({ cause, peerId: NO_PEER, level });
const link = (peerId: number, cause: Cause = 'slow-network'): Symptom => ({
  cause,
  peerId,
  level: 1,
});

/** Broker 1 is the controller. */
class Judged {
  readonly verdicts = new Verdicts(1);
  readonly #count: number;
  #nowMs = 0;

  constructor(count = 3) {
    this.#count = count;
  }

  /** The verdicts after these symptoms have lasted so long. */
  after(
    ms: number,
    symptoms: Symptoms,
    changes: Record<number, Partial<BrokerView>> = {},
  ): Verdict[] {
    const brokers = Array.from({ length: this.#count }, (_, index): BrokerView => {
      const id = index + 1;
      return { id, isActive: true, heardMs: 200, symptoms: symptoms[id] ?? [], ...changes[id] };
    });
    let verdicts: Verdict[] = [];
    for (let left = ms; left >= 0; left -= 250)
      verdicts = this.verdicts.judge(brokers, (this.#nowMs += 250));
    return verdicts;
  }
}

const named = (verdicts: readonly Verdict[]): string =>
  verdicts.map((each) => `${each.brokerId} ${each.cause}${each.isAvoided ? '' : ' (kept)'}`).join();

test('a symptom must last, and a cure takes twice as long after each relapse', () => {
  const judged = new Judged();
  const sick = { 2: [own('slow-disk', 3)] };
  assert.equal(named(judged.after(1000, sick)), '');
  assert.equal(named(judged.after(0, {})), '');
  assert.equal(judged.verdicts.hasCases, false);
  for (const cureMs of [20_000, 40_000, 80_000]) {
    assert.equal(named(judged.after(1500, sick)), '2 slow-disk');
    assert.equal(named(judged.after(cureMs - 1000, {})), '2 slow-disk');
    assert.equal(named(judged.after(1000, {})), '');
  }
});

test('a slow broker is not sick if the others are slow too', () => {
  const slow = (level: number) => [own('slow-processor', level)];
  assert.equal(named(new Judged().after(9000, { 1: slow(1.2), 2: slow(0.4) })), '');
  assert.equal(named(new Judged().after(9000, { 1: slow(9), 2: slow(0.4) })), '1 slow-processor');
  assert.equal(named(new Judged(1).after(9000, { 1: slow(9) })), '');
});

test('a broker that has sent no heartbeat during the silence is left to its session', () => {
  const silence = { 1: [link(3, 'no-connection')], 2: [link(3, 'no-connection')] };
  assert.equal(named(new Judged().after(9000, silence, { 3: { heardMs: 3000 } })), '');
  assert.equal(named(new Judged().after(9000, silence)), '3 no-connection');
  const lossy = { ...silence, 1: [link(3)] };
  assert.equal(
    named(new Judged().after(2000, lossy, { 3: { heardMs: Infinity } })),
    '3 no-connection',
  );
});

test('the wrong end of a link makes way as soon as the other end is found sick', () => {
  const judged = new Judged();
  assert.deepEqual(judged.after(3000, { 1: [link(2)] }), [
    { brokerId: 2, cause: 'slow-network', peerId: 1, isAvoided: true },
  ]);
  assert.equal(named(judged.after(1500, { 1: [link(2), link(3)] })), '1 slow-network');
});

test('a verdict on a single link is not taken over from the last controller', () => {
  const judged = new Judged();
  const verdict = { cause: 'slow-network', isAvoided: true } as const;
  judged.verdicts.inherit([{ ...verdict, brokerId: 2, peerId: 3 }], 0);
  assert.equal(named(judged.after(0, {})), '');
  judged.verdicts.inherit([{ ...verdict, brokerId: 3, peerId: NO_PEER }], 0);
  assert.equal(named(judged.after(0, {})), '3 slow-network');
});

test('a broker that returns to the controller but not to the others is sick after a while', () => {
  const silence = { 3: [link(1, 'no-connection'), link(2, 'no-connection')] };
  const after = (backMs: number): string =>
    named(new Judged().after(0, silence, { 3: { isActive: false, backMs } }));
  assert.deepEqual([after(2000), after(7000)], ['', '3 no-connection']);
});

test('a sick broker is named but kept while another one is down', () => {
  const down = { 3: { isActive: false, heardMs: 60_000 } };
  const verdicts = new Judged().after(2000, { 2: [own('slow-disk', 3)] }, down);
  assert.equal(named(verdicts), '2 slow-disk (kept)');
});

test('whichever links of one broker are reported, the verdict names it and no third one', async () => {
  const clusters = fc.integer({ min: 3, max: 7 }).chain((count) => {
    const id = fc.integer({ min: 1, max: count });
    const reports = fc.array(fc.tuple(id, fc.boolean()), { minLength: 1 });
    return fc.tuple(fc.constant(count), id, reports);
  });
  await fc.assert(
    fc.property(clusters, ([count, sick, reports]) => {
      const symptoms: Record<number, Symptom[]> = {};
      for (const [other, isOwnReport] of reports) {
        if (other === sick) continue;
        (symptoms[isOwnReport ? sick : other] ??= []).push(link(isOwnReport ? other : sick));
      }
      fc.pre(Object.keys(symptoms).length > 0);
      const [verdict, ...more] = new Judged(count).after(3000, symptoms);
      assert.deepEqual(more, []);
      assert.ok(verdict!.isAvoided && [verdict!.brokerId, verdict!.peerId].includes(sick));
    }),
  );
});

test('fewer than half of the brokers are avoided, whatever is reported', async () => {
  const id = fc.integer({ min: 1, max: 6 });
  const ownCause = fc.constantFrom<Cause>('slow-disk', 'wrong-clock', 'no-descriptors');
  const symptom = fc.oneof(
    id.map((peerId) => link(peerId)),
    fc.tuple(ownCause, fc.integer({ min: 1, max: 20 })).map(([cause, level]) => own(cause, level)),
  );
  const step = fc.array(fc.tuple(id, fc.array(symptom, { maxLength: 2 })), { maxLength: 4 });
  await fc.assert(
    fc.property(id, fc.array(step, { maxLength: 6 }), (count, steps) => {
      const judged = new Judged(count);
      for (const symptoms of steps) {
        const verdicts = judged.after(3000, Object.fromEntries(symptoms));
        assert.ok(verdicts.filter(({ isAvoided }) => isAvoided).length < count / 2);
      }
    }),
  );
});
