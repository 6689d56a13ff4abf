/**
 * Random lives of one transactional id: producers begin, take over from each other, add, commit and
 * abort, ask again, run out of time; markers are late, and the log is read again by another broker
 * at any moment. A model that knows nothing of epochs says what each may be told.
 *
 * What must hold whatever happens: only the last producer that was let in gets anything done, every
 * transaction ends in one way, and it ends with the partitions that were added to it.
 */
import assert from 'node:assert/strict';
import test, { suite } from 'node:test';
import { errorCode } from '@odradek/wire/errors';
import * as fc from 'fast-check';
import { Trial, type TrialProducer } from './testing/trial.ts';
import { isPrepared, PRODUCER_EPOCH_MAX, type TransactionVersion } from './transaction.ts';

interface Client extends TrialProducer {
  readonly version: TransactionVersion;
}

/** The transaction as anybody would describe it who has never heard of epochs. */
interface Model {
  /** The client that was let in last, unless it was fenced since. */
  owner: Client | undefined;
  open: Set<number> | undefined;
  ending: { readonly outcome: 'commit' | 'abort'; readonly partitions: Set<number> } | undefined;
  /** How the last transaction of the owner has ended. */
  ended: 'commit' | 'abort' | undefined;
}

class Life {
  readonly trial = new Trial();
  readonly model: Model = {
    owner: undefined,
    open: undefined,
    ending: undefined,
    ended: undefined,
  };
  readonly clients: Client[];
  completed = 0;
  fenced = 0;

  constructor(version: TransactionVersion) {
    this.trial.serverVersion = version;
    this.clients = Array.from({ length: 3 }, () => ({
      producerId: -1,
      producerEpoch: -1,
      version,
    }));
  }

  init(client: Client, continues: boolean): void {
    const { model, trial } = this;
    const expected = continues && client.producerId >= 0 ? { ...client } : undefined;
    const reply = trial.init(expected === undefined ? {} : { expected });
    if (model.ending !== undefined || model.open !== undefined) {
      const isStranger = expected !== undefined && model.owner !== client;
      const allowed: number[] = isStranger
        ? [errorCode.PRODUCER_FENCED, errorCode.CONCURRENT_TRANSACTIONS]
        : [errorCode.CONCURRENT_TRANSACTIONS];
      assert(allowed.includes(reply.errorCode), `init: ${reply.errorCode}`);
      if (reply.endsTransaction) this.#abortFromOutside();
      return;
    }
    if (reply.errorCode !== 0) {
      assert(expected !== undefined && model.owner !== client, `init: ${reply.errorCode}`);
      return;
    }
    client.producerId = reply.producerId;
    client.producerEpoch = reply.producerEpoch;
    model.owner = client;
    model.ended = undefined;
  }

  add(client: Client, partition: number): void {
    const { model, trial } = this;
    const error = trial.add(client, { t: [partition] }, client.version);
    if (model.owner !== client) {
      assert.notEqual(error, 0, 'a fenced producer adds nothing');
      this.fenced++;
    } else if (model.ending !== undefined) {
      assert.equal(error, errorCode.CONCURRENT_TRANSACTIONS);
    } else {
      assert.equal(error, 0);
      model.open ??= new Set();
      model.open.add(partition);
    }
  }

  end(client: Client, outcome: 'commit' | 'abort'): void {
    const { model, trial } = this;
    const before = { ...client };
    const reply = trial.end(client, outcome, client.version);
    if (model.owner !== client) {
      assert.equal(reply.endsTransaction, false, 'a fenced producer ends nothing');
      return;
    }
    if (model.ending !== undefined) {
      assert.equal(reply.endsTransaction, false);
      return;
    }
    const mayBeEmpty = client.version === 2 && outcome === 'abort';
    if (model.open === undefined && !mayBeEmpty) {
      // Version 1 cannot tell the request that comes again from the next one.
      const isAgain = client.version < 2 && model.ended === outcome;
      assert.equal(reply.errorCode, isAgain ? 0 : errorCode.INVALID_TXN_STATE);
      return;
    }
    assert.deepEqual([reply.errorCode, reply.endsTransaction], [0, true]);
    model.ending = { outcome, partitions: model.open ?? new Set() };
    model.open = undefined;
    if (client.version < 2) return;
    client.producerId = reply.producerId;
    client.producerEpoch = reply.producerEpoch;
    // The answer may be lost: the same request again changes nothing.
    const again = trial.end(before, outcome, 2);
    assert.equal(again.endsTransaction, false);
    assert.equal(again.errorCode, errorCode.CONCURRENT_TRANSACTIONS);
  }

  complete(): void {
    const { model, trial } = this;
    if (model.ending === undefined) return;
    const { transaction } = trial;
    assert(isPrepared(transaction));
    const { outcome, partitions } = model.ending;
    assert.equal(transaction.phase, outcome === 'commit' ? 'PrepareCommit' : 'PrepareAbort');
    assert.deepEqual(new Set(transaction.partitions.get('t') ?? []), partitions);
    assert.equal(trial.complete(), 0);
    model.ending = undefined;
    model.ended = outcome;
    this.completed++;
  }

  timeOut(): void {
    if (this.model.open === undefined) return;
    assert.equal(this.trial.timeOut().endsTransaction, true);
    this.#abortFromOutside();
  }

  /** Very many transactions later. */
  nearEnd(): void {
    const { owner, open, ending } = this.model;
    if (owner === undefined || open !== undefined || ending !== undefined) return;
    // Epochs never go back.
    if (owner.producerEpoch >= PRODUCER_EPOCH_MAX - 10) return;
    Object.assign(owner, this.trial.useEpoch(PRODUCER_EPOCH_MAX - 2));
  }

  #abortFromOutside(): void {
    const { model } = this;
    model.ending = { outcome: 'abort', partitions: model.open ?? new Set() };
    model.open = undefined;
    model.owner = undefined;
  }
}

const client = fc.nat(2);
const step = fc.oneof(
  {
    weight: 2,
    arbitrary: fc.record({ type: fc.constant('init' as const), client, flag: fc.boolean() }),
  },
  { weight: 6, arbitrary: fc.record({ type: fc.constant('add' as const), client, at: fc.nat(3) }) },
  {
    weight: 4,
    arbitrary: fc.record({ type: fc.constant('end' as const), client, flag: fc.boolean() }),
  },
  { weight: 5, arbitrary: fc.record({ type: fc.constant('complete' as const) }) },
  { weight: 1, arbitrary: fc.record({ type: fc.constant('timeOut' as const) }) },
  { weight: 1, arbitrary: fc.record({ type: fc.constant('reload' as const) }) },
  { weight: 1, arbitrary: fc.record({ type: fc.constant('nearEnd' as const) }) },
);
type Step = typeof step extends fc.Arbitrary<infer Value> ? Value : never;

function take(life: Life, taken: Step): void {
  const at = (index: number): Client => life.clients[index]!;
  switch (taken.type) {
    case 'init':
      return life.init(at(taken.client), taken.flag);
    case 'add':
      return life.add(at(taken.client), taken.at);
    case 'end':
      return life.end(at(taken.client), taken.flag ? 'commit' : 'abort');
    case 'complete':
      return life.complete();
    case 'timeOut':
      return life.timeOut();
    case 'reload':
      return life.trial.reload();
    default:
      return life.nearEnd();
  }
}

suite('the life of a transactional id', () => {
  for (const version of [0, 2] as const) {
    test(`is what the model says, in version ${version}`, async () => {
      let completed = 0;
      let fenced = 0;
      await fc.assert(
        fc.property(fc.array(step, { maxLength: 60, size: 'max' }), (steps) => {
          const life = new Life(version);
          life.init(life.clients[0]!, false);
          for (const taken of steps) take(life, taken);
          completed += life.completed;
          fenced += life.fenced;
        }),
        { numRuns: 300 },
      );
      assert(completed > 100 && fenced > 100, 'the lives had something in them');
    });
  }
});
