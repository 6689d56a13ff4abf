/** Broker 1 as the leader of three replicas, with a log and a clock that a test moves by hand. */
import { PartitionLeader } from '../leader.ts';

export class TestLeader {
  readonly epochs = new Map([
    [2, 20],
    [3, 30],
  ]);
  readonly shuttingDown = new Set<number>();
  readonly sick = new Set<number>();
  readonly rules = { lagTimeMaxMs: 100, minInSyncReplicas: 1 };
  readonly leader: PartitionLeader;
  nowMs = 1000;
  endOffset = 0;

  constructor(isr: readonly number[] = [1, 2, 3], highWatermark = 0) {
    this.leader = new PartitionLeader(
      { id: 1, brokerEpoch: () => 10, highWatermark },
      {
        epochOf: (id) => this.epochs.get(id) ?? -1,
        isShuttingDown: (id) => this.shuttingDown.has(id),
        isAvoided: (id) => this.sick.has(id),
      },
      this.rules,
    );
    this.endOffset = highWatermark;
    this.update(isr, 0, 0);
  }

  update(isr: readonly number[], leaderEpoch: number, partitionEpoch: number): boolean {
    const { endOffset, nowMs } = this;
    const partition = { replicas: [1, 2, 3], isr, leaderEpoch, partitionEpoch };
    return this.leader.update(partition, { endOffset, nowMs });
  }

  fetch(id: number, fetchOffset: number, brokerEpoch = this.epochs.get(id) ?? -1): number {
    const { endOffset: leaderEndOffset, nowMs } = this;
    const logStartOffset = 0;
    return this.leader.fetched(id, {
      fetchOffset,
      logStartOffset,
      brokerEpoch,
      leaderEndOffset,
      nowMs,
    });
  }

  advance(): number {
    this.leader.advance(this.endOffset, this.nowMs);
    return this.leader.highWatermark;
  }
}
