import assert from 'node:assert/strict';
import test from 'node:test';
import { configKey } from '@odradek/machines/cluster';
import { consumerProtocolSubscription } from '@odradek/wire/definitions';
import { errorCode } from '@odradek/wire/errors';
import { CoordinatorNode } from './testing/coordinator-node.ts';
import { withPrefix } from './versioned-messages.ts';

function withFailover(node: CoordinatorNode, term: number): CoordinatorNode {
  node.state.configs.set(configKey(103, ''), new Map([['failover', String(term)]]));
  return node;
}

function isRefused(node: CoordinatorNode, process: number, tasks: number): boolean {
  const userData = Buffer.alloc(32);
  userData.writeInt32BE(11, 0);
  userData.writeInt32BE(process, 8);
  userData.writeInt32BE(tasks, 28);
  const metadata = withPrefix(0, consumerProtocolSubscription, 0, { topics: ['t'], userData });
  const request = {
    groupId: 'g',
    memberId: '',
    groupInstanceId: null,
    protocolType: 'consumer',
    protocols: [{ name: 'stream', metadata }],
    sessionTimeoutMs: 10_000,
    rebalanceTimeoutMs: 60_000,
    clientId: 'client',
    clientHost: '/127.0.0.1',
    requiresKnownMemberId: true,
    supportsSkippingAssignment: true,
  };
  const errors: number[] = [];
  node.groups.join(request, (reply) => errors.push(reply.errorCode));
  node.clock.endTurn();
  assert.equal(errors.length, 1);
  return errors[0] === errorCode.POLICY_VIOLATION;
}

test("Java's Streams is refused with stores from before the last failover, also by the next coordinator", async () => {
  const first = new CoordinatorNode();
  await first.groups.find('g');
  assert.equal(isRefused(first, 1, 1), false);
  withFailover(first, 1);
  assert.deepEqual([isRefused(first, 1, 1), isRefused(first, 2, 0)], [true, false]);

  const next = withFailover(await first.restart(), 1);
  // Another thread of the stale process may report no stores.
  assert.deepEqual([isRefused(next, 1, 0), isRefused(next, 2, 1)], [true, false]);
  assert.equal(isRefused(withFailover(next, 3), 2, 1), true);
  next.stop();
});
