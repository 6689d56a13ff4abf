/** What brokers must tell the controller about a state of the metadata, found in one pass for all. */
import type { BrokerInsides } from '@odradek/broker';
import type { Encodable } from '@odradek/wire';
import type * as wire from '@odradek/wire/definitions';

type IsrChange = NonNullable<Encodable<typeof wire.alterPartition.request>['topics']>[number];

interface Leaderless {
  readonly topicId: string;
  readonly partition: number;
  readonly leaderEpoch: number;
}

/** By broker id. */
export interface Duties {
  readonly offset: number;
  readonly leaderless: ReadonlyMap<number, readonly Leaderless[]>;
  /** Followers catch up at once. */
  readonly isrChanges: ReadonlyMap<number, readonly IsrChange[]>;
}

export function dutiesOf({ state, appliedOffset }: BrokerInsides['metadata']): Duties {
  const ids = [...state.brokers.keys()];
  const leaderless = new Map(ids.map((id): [number, Leaderless[]] => [id, []]));
  const isrChanges = new Map(ids.map((id): [number, IsrChange[]] => [id, []]));
  const isRunning = (id: number): boolean => state.brokers.get(id)?.fenced === false;
  for (const { id: topicId, partitions } of state.topics.values()) {
    partitions.forEach(({ leader, leaderEpoch, partitionEpoch, replicas, isr }, partition) => {
      if (leader < 0) {
        for (const id of replicas)
          if (isRunning(id)) leaderless.get(id)?.push({ topicId, partition, leaderEpoch });
      } else if (isr !== replicas && replicas.some((id) => isRunning(id) && !isr.includes(id))) {
        const newIsrWithEpochs = replicas
          .filter(isRunning)
          .map((brokerId) => ({ brokerId, brokerEpoch: state.brokers.get(brokerId)?.epoch ?? -1 }));
        const change = { partitionIndex: partition, leaderEpoch, partitionEpoch, newIsrWithEpochs };
        isrChanges.get(leader)?.push({ topicId, partitions: [change] });
      }
    });
  }
  return { offset: appliedOffset, leaderless, isrChanges };
}
