/** What members of a share group are told when the partition that they read is led elsewhere. */
import assert from 'node:assert/strict';
import test, { suite } from 'node:test';
import type { ShareFetchRequest, ShareFetchResponse } from '@odradek/wire/definitions';
import { errorCode } from '@odradek/wire/errors';
import { Later } from '../../hosting/later.ts';
import type { RequestContext } from '../../requests/request-context.ts';
import { ShareSessions } from '../../shares/share-sessions.ts';
import type { ShareWaiter } from '../../shares/shared-partition.ts';
import { failed } from '../../shares/shared-partition.ts';
import type { BrokerParts } from '../broker-parts.ts';
import { shareFetch } from './share-fetch.ts';

const topicId = 'AAAAAAAAAAAAAAAAAAAAAQ';

/** A partition without records, of which the test says when it is lost. */
class EmptyPartition {
  readonly key = { topicId, partition: 0 };
  readonly replica = { topic: 'orders' };
  readonly waiters: ShareWaiter[] = [];
  failure: ReturnType<typeof failed> | undefined;

  acquirableFrom(): undefined {}

  addWaiter(waiter: ShareWaiter): void {
    this.waiters.push(waiter);
  }

  removeWaiter(): void {}

  end(): void {
    this.failure = failed(errorCode.NOT_LEADER_OR_FOLLOWER);
    for (const waiter of this.waiters) waiter.offered(this as never);
  }
}

function broker(replica: { isLeader: boolean }, shared: EmptyPartition): BrokerParts {
  const topic = { id: topicId, name: 'orders', partitions: [{ leader: 2, leaderEpoch: 7 }] };
  const endPoints = [{ name: 'PLAINTEXT', host: 'two', port: 9092, securityProtocol: 0 }];
  const parts = {
    world: { clock: { after: () => ({ cancel: () => {} }) } },
    config: { get: () => 1 << 20 },
    site: { isDraining: false },
    quotas: { fetchBytesMax: () => 1 << 20, acquiredThrottleMs: () => 0 },
    metadata: {
      state: {
        features: new Map([['share.version', 1]]),
        topics: new Map([['orders', topic]]),
        topicsById: new Map([[topicId, topic]]),
        brokers: new Map([[2, { id: 2, fenced: false, rack: null, endPoints }]]),
      },
    },
    replicas: { byId: () => ({ closed: false, ...replica }) },
    shares: {
      partitions: { of: () => shared, settingsOf: () => ({ lockDurationMs: 30_000 }) },
      sessions: new ShareSessions({ sessionsMax: () => 10, onEnd() {}, onGroupGone() {} }),
    },
  };
  return parts as unknown as BrokerParts;
}

function fetch(parts: BrokerParts): ShareFetchResponse[] {
  const acknowledgementBatches: never[] = [];
  const partitions = [{ partitionIndex: 0, partitionMaxBytes: 0, acknowledgementBatches }];
  const request = {
    ...{ groupId: 'group', memberId: 'member', shareSessionEpoch: 0, maxWaitMs: 500 },
    ...{ minBytes: 1, maxBytes: 1 << 20, maxRecords: 10, batchSize: 10, shareAcquireMode: 0 },
    ...{ isRenewAck: false, topics: [{ topicId, partitions }], forgottenTopicsData: [] },
  } as unknown as ShareFetchRequest;
  const context = { apiVersion: 2, connection: { id: 'c' }, listenerName: 'PLAINTEXT' };
  const answers: ShareFetchResponse[] = [];
  const reply = shareFetch.handle(request as never, context as unknown as RequestContext, parts);
  assert.ok(reply instanceof Later);
  reply.whenSettled((answer) => answers.push(answer as unknown as ShareFetchResponse));
  return answers;
}

function mustNameLeader([answer]: ShareFetchResponse[]): void {
  const partition = answer?.responses[0]?.partitions[0];
  assert.equal(partition?.errorCode, errorCode.NOT_LEADER_OR_FOLLOWER);
  assert.deepEqual(partition?.currentLeader, { leaderId: 2, leaderEpoch: 7 });
  assert.equal(answer?.nodeEndpoints[0]?.host, 'two');
}

suite('ShareFetch of a partition with another leader', () => {
  test('is refused by followers, although they have a replica', () => {
    mustNameLeader(fetch(broker({ isLeader: false }, new EmptyPartition())));
  });

  test('is answered immediately if leadership is lost while it waits', () => {
    const shared = new EmptyPartition();
    const answers = fetch(broker({ isLeader: true }, shared));
    assert.equal(answers.length, 0);
    shared.end();
    mustNameLeader(answers);
  });
});
