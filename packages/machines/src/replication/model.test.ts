/**
 * Leaders and followers of one partition in whatever order things happen: appends, fetches, metadata
 * that comes late, proposals that are lost, brokers that die and come back, elections. Whatever a
 * leader has shown as committed is on every replica that the controller would elect, for good.
 */
import assert from 'node:assert/strict';
import test from 'node:test';
import { errorCode } from '@odradek/wire/errors';
import * as fc from 'fast-check';
import { truncationFor } from './follower.ts';
import { type InSyncProposal, type LedPartition, PartitionLeader } from './leader.ts';

interface Entry {
  readonly value: number;
  readonly epoch: number;
}

interface Partition extends LedPartition {
  readonly leader: number;
}

interface Broker {
  readonly id: number;
  readonly log: Entry[];
  /** Terms that began here, with or without records. */
  epochs: { epoch: number; start: number }[];
  highWatermark: number;
  isUp: boolean;
  isFenced: boolean;
  brokerEpoch: number;
  /** What it knows of the partition. */
  known: Partition;
  leader: PartitionLeader | undefined;
  proposals: InSyncProposal[];
}

type Kind =
  'append' | 'fetch' | 'tell' | 'decide' | 'lose' | 'pass' | 'kill' | 'start' | 'fence' | 'elect';
type Step = { readonly kind: Kind; readonly a: number; readonly b: number };

const IDS = [1, 2, 3];

class Model {
  readonly brokers: Broker[];
  readonly #minInSync: number;
  readonly #committed: Entry[] = [];
  #partition: Partition = { replicas: IDS, isr: IDS, leader: 1, leaderEpoch: 0, partitionEpoch: 0 };
  #nowMs = 0;
  #values = 0;
  #epochs = 10;

  constructor(minInSync: number) {
    this.#minInSync = minInSync;
    this.brokers = IDS.map((id) => ({
      id,
      log: [],
      epochs: [],
      highWatermark: 0,
      isUp: true,
      isFenced: false,
      brokerEpoch: id,
      known: this.#partition,
      leader: undefined,
      proposals: [],
    }));
    for (const broker of this.brokers) this.#assign(broker);
  }

  step({ kind, a, b }: Step): void {
    const broker = this.#broker(a);
    switch (kind) {
      case 'append':
        this.#append(broker);
        break;
      case 'fetch':
        this.#fetch(broker);
        break;
      case 'tell':
        this.#tell(broker);
        break;
      case 'decide':
        this.#decide(broker);
        break;
      case 'lose':
        this.#lose(broker, b);
        break;
      case 'pass':
        this.#pass(broker, b);
        break;
      case 'kill':
        broker.isUp = false;
        break;
      case 'start':
        this.#start(broker);
        break;
      case 'fence':
        if (!broker.isUp) this.#fence(broker);
        break;
      case 'elect':
        this.#elect(b);
        break;
    }
    this.#check();
  }

  #broker(n: number): Broker {
    const broker = this.brokers[n % IDS.length];
    assert.ok(broker !== undefined);
    return broker;
  }

  #append(broker: Broker): void {
    if (!broker.isUp || broker.leader === undefined) return;
    broker.log.push({ value: this.#values++, epoch: broker.known.leaderEpoch });
    this.#advance(broker);
  }

  #fetch(follower: Broker): void {
    if (!follower.isUp || follower.leader !== undefined) return;
    const source = this.brokers.find(({ id }) => id === follower.known.leader);
    if (source?.leader === undefined || !source.isUp) return;
    if (source.known.leaderEpoch !== follower.known.leaderEpoch) return;
    const lastEpoch = follower.epochs.at(-1)?.epoch ?? -1;
    const end = endOf(source, lastEpoch);
    // Whoever leads has begun a later term than any that its followers know.
    assert.ok(lastEpoch < 0 || end.endOffset >= 0);
    const parts = end.epoch < lastEpoch || end.endOffset < follower.log.length;
    if (lastEpoch >= 0 && parts) {
      const offset = truncationFor(end, {
        endOffset: follower.log.length,
        highWatermark: follower.highWatermark,
        endOf: (epoch) => endOf(follower, epoch),
      });
      follower.log.length = offset;
      follower.epochs = follower.epochs.filter(({ start }) => start < offset);
      return;
    }
    const code = source.leader.fetched(follower.id, {
      fetchOffset: follower.log.length,
      logStartOffset: 0,
      brokerEpoch: follower.brokerEpoch,
      leaderEndOffset: source.log.length,
      nowMs: this.#nowMs,
    });
    if (code !== errorCode.NONE) return;
    const proposal = source.leader.proposeExpansion(follower.id);
    if (proposal !== undefined) source.proposals.push(proposal);
    this.#advance(source);
    for (const entry of source.log.slice(follower.log.length)) {
      if (entry.epoch > (follower.epochs.at(-1)?.epoch ?? -1)) {
        follower.epochs.push({ epoch: entry.epoch, start: follower.log.length });
      }
      follower.log.push(entry);
    }
    const committed = Math.min(source.leader.highWatermark, follower.log.length);
    follower.highWatermark = Math.max(follower.highWatermark, committed);
  }

  #advance(broker: Broker): void {
    const { leader, log } = broker;
    if (leader === undefined) return;
    const before = broker.highWatermark;
    leader.advance(log.length, this.#nowMs);
    assert.ok(leader.highWatermark >= before);
    broker.highWatermark = leader.highWatermark;
    for (let at = 0; at < leader.highWatermark; at++) {
      const entry = log[at];
      assert.ok(entry !== undefined);
      this.#committed[at] ??= entry;
      assert.equal(this.#committed[at], entry, `offset ${at} was committed as something else`);
    }
  }

  #tell(broker: Broker): void {
    if (!broker.isUp || broker.known === this.#partition) return;
    broker.known = this.#partition;
    this.#assign(broker);
  }

  #assign(broker: Broker): void {
    const { known, log } = broker;
    if (known.leader !== broker.id) {
      broker.leader = undefined;
      broker.proposals = [];
      return;
    }
    broker.leader ??= new PartitionLeader(
      {
        id: broker.id,
        brokerEpoch: () => broker.brokerEpoch,
        highWatermark: broker.highWatermark,
      },
      {
        epochOf: (id) => {
          const other = this.#broker(id - 1);
          return other.isFenced ? -1 : other.brokerEpoch;
        },
        isShuttingDown: () => false,
      },
      { lagTimeMaxMs: 100, minInSyncReplicas: this.#minInSync },
    );
    broker.leader.update(known, { endOffset: log.length, nowMs: this.#nowMs });
    if ((broker.epochs.at(-1)?.epoch ?? -1) < known.leaderEpoch) {
      broker.epochs = broker.epochs.filter(({ start }) => start < log.length);
      broker.epochs.push({ epoch: known.leaderEpoch, start: log.length });
    }
    this.#advance(broker);
  }

  /** The controller hears of the oldest proposal, and answers. */
  #decide(broker: Broker): void {
    const proposal = broker.proposals.shift();
    const { leader } = broker;
    if (proposal === undefined || leader === undefined || !broker.isUp) return;
    const code = this.#judge(broker, proposal);
    if (code !== errorCode.NONE) {
      if (leader.refused(proposal, code)) broker.proposals.push(proposal);
      return;
    }
    leader.accepted(proposal, this.#partition);
    this.#advance(broker);
  }

  #judge(broker: Broker, proposal: InSyncProposal): number {
    const { leader, leaderEpoch, partitionEpoch } = this.#partition;
    if (proposal.leaderEpoch !== leaderEpoch) return errorCode.FENCED_LEADER_EPOCH;
    if (broker.id !== leader) return errorCode.INVALID_REQUEST;
    if (proposal.partitionEpoch !== partitionEpoch) return errorCode.INVALID_UPDATE_VERSION;
    const isEligible = proposal.newIsr.every(({ brokerId, brokerEpoch }) => {
      const member = this.#broker(brokerId - 1);
      return !member.isFenced && (brokerEpoch === -1 || brokerEpoch === member.brokerEpoch);
    });
    if (!isEligible) return errorCode.INELIGIBLE_REPLICA;
    this.#change({ isr: proposal.newIsr.map(({ brokerId }) => brokerId) });
    return errorCode.NONE;
  }

  /** The request is lost, or the answer to it: then it is sent again. */
  #lose(broker: Broker, isAnswer: number): void {
    const proposal = broker.proposals[0];
    if (proposal === undefined || !broker.isUp || isAnswer % 2 === 0) return;
    this.#judge(broker, proposal);
  }

  #pass(broker: Broker, ms: number): void {
    this.#nowMs += ms % 150;
    const proposal = broker.isUp
      ? broker.leader?.proposeShrink(broker.log.length, this.#nowMs)
      : undefined;
    if (proposal !== undefined) broker.proposals.push(proposal);
  }

  /** Another process: what it knew is gone, what it wrote is there. */
  #start(broker: Broker): void {
    if (broker.isUp) return;
    this.#fence(broker);
    broker.isUp = true;
    broker.isFenced = false;
    broker.brokerEpoch = this.#epochs++;
    broker.leader = undefined;
    broker.highWatermark = 0;
    broker.epochs = broker.epochs.filter(({ start }) => start < broker.log.length);
    if (this.#partition.leader < 0) this.#elect(broker.id);
    broker.known = this.#partition;
    this.#assign(broker);
  }

  /** The controller takes it out of sync, unless it is the last one. */
  #fence(broker: Broker): void {
    if (broker.isFenced) return;
    broker.isFenced = true;
    const { isr, leader } = this.#partition;
    const left = isr.filter((id) => id !== broker.id);
    if (isr.includes(broker.id) && left.length > 0) this.#change({ isr: left });
    if (leader === broker.id) this.#elect(0);
  }

  #elect(n: number): void {
    const able = this.#partition.isr.filter((id) => !this.#broker(id - 1).isFenced);
    const leader = able[n % Math.max(1, able.length)] ?? -1;
    if (leader === this.#partition.leader) return;
    this.#change({ leader, leaderEpoch: this.#partition.leaderEpoch + 1 });
  }

  #change(change: Partial<Partition>): void {
    const partitionEpoch = this.#partition.partitionEpoch + 1;
    this.#partition = { ...this.#partition, ...change, partitionEpoch };
  }

  #check(): void {
    for (const id of this.#partition.isr) {
      const { log } = this.#broker(id - 1);
      for (const [at, entry] of this.#committed.entries()) {
        assert.equal(log[at], entry, `broker ${id} is in sync without offset ${at}`);
      }
    }
  }

  get committedCount(): number {
    return this.#committed.length;
  }
}

/** As a log answers: what is older than all that is known ends where the first known epoch begins. */
function endOf({ epochs, log }: Broker, epoch: number): { epoch: number; endOffset: number } {
  if (epoch >= 0 && epoch === epochs.at(-1)?.epoch) return { epoch, endOffset: log.length };
  const higher = epochs.findIndex((start) => start.epoch > epoch);
  const next = epochs[higher];
  if (epoch < 0 || next === undefined) return { epoch: -1, endOffset: -1 };
  return { epoch: epochs[higher - 1]?.epoch ?? epoch, endOffset: next.start };
}

const step: fc.Arbitrary<Step> = fc.record({
  // What keeps it going comes more often than what harms it.
  kind: fc.oneof(
    { weight: 4, arbitrary: fc.constant<Kind>('append') },
    { weight: 10, arbitrary: fc.constant<Kind>('fetch') },
    { weight: 6, arbitrary: fc.constantFrom<Kind>('tell', 'decide') },
    { weight: 3, arbitrary: fc.constantFrom<Kind>('start', 'pass') },
    { weight: 2, arbitrary: fc.constantFrom<Kind>('lose', 'kill', 'fence', 'elect') },
  ),
  a: fc.nat(2),
  b: fc.nat(200),
});

for (const minInSync of [1, 2]) {
  test(`no in-sync replica lacks what was committed, with ${minInSync} that must have it`, async () => {
    let committed = 0;
    await fc.assert(
      fc.property(fc.array(step, { minLength: 100, maxLength: 300, size: 'max' }), (steps) => {
        const model = new Model(minInSync);
        for (const each of steps) model.step(each);
        committed += model.committedCount;
      }),
      { numRuns: 600 },
    );
    assert.ok(committed > 1000, `only ${committed} were committed`);
  });
}
