/** Through any history of changes and takeovers, a standby has the rights and the topics of the active site, and gives out other ids. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { errorCode } from '@odradek/wire/errors';
import { type SiteAction, termOfEpoch } from '@odradek/wire/site-model';
import * as fc from 'fast-check';
import { aclOperation, aclPatternType, aclPermission, aclResourceType } from './acls.ts';
import type { FollowSite } from './commands.ts';
import { linkedPartitionOf } from './link-state.ts';
import { definedTopicsOf, definitionsOf } from './site-definitions.ts';
import { failoverTermOf, type PointBounds, pointOfTopic, siteOf } from './site-state.ts';
import { ExampleCluster } from './testing/example-cluster.ts';

const PAIR = { pairId: 'cGFpcnBhaXJwYWlycGFpcg', keptUsers: ['node'], nowMs: 0 };

const changes = fc.record({
  type: fc.constantFrom(
    'allow',
    'deny',
    'revoke',
    'password',
    'remove user',
    'create',
    'delete',
    'grow',
    'setting',
    'follow',
    'fail over',
  ),
  name: fc.constantFrom('a', 'b', 'node'),
  number: fc.integer({ min: 1, max: 3 }),
});
type Change = typeof changes extends fc.Arbitrary<infer Value> ? Value : never;

function alter(site: ExampleCluster, action: SiteAction, term = siteOf(site.state).term) {
  const settings = [{ name: 'bootstrap.servers', value: 'other:9092' }];
  return site.run({ type: 'alterSite', ...PAIR, action, term, settings });
}

function send(standby: ExampleCluster, more: Partial<FollowSite>) {
  const { term } = siteOf(standby.state);
  return standby.run({
    type: 'followSite',
    ...PAIR,
    term,
    metadataOffset: 1,
    definitions: null,
    point: null,
    ...more,
  });
}

function follow(
  standby: ExampleCluster,
  { state }: ExampleCluster,
  onStep = (): void => undefined,
): void {
  const definitions = { topics: definedTopicsOf(state), entries: definitionsOf(state) };
  for (let isComplete = false; !isComplete; onStep()) {
    const reply = send(standby, { definitions });
    assert.equal(reply.errorMessage, null);
    isComplete = reply.isComplete;
  }
}

function newPair(): [ExampleCluster, ExampleCluster] {
  let count = 0;
  const uuid = (): string => String(++count).padStart(22, 'A');
  const newSite = (): ExampleCluster => new ExampleCluster({ uuid }).activate().withBrokers(2);
  const [active, standby] = [newSite(), newSite()];
  apply(active, { type: 'password', name: 'node', number: 8 });
  apply(standby, { type: 'password', name: 'node', number: 9 });
  alter(active, 'pair-as-active');
  alter(standby, 'pair-as-standby');
  return [active, standby];
}

function apply(site: ExampleCluster, { type, name, number }: Change): void {
  const acl = {
    resourceType: aclResourceType.TOPIC,
    resourceName: name,
    patternType: aclPatternType.LITERAL,
    principal: `User:${number}`,
    host: '*',
    operation: aclOperation.READ,
  };
  const key = Buffer.alloc(32, number);
  const user = { name, mechanism: 1, salt: key, storedKey: key, serverKey: key, iterations: 4096 };
  const topicId = site.state.topics.get(name)?.id ?? '';
  const entries = [{ name: 'retention.ms', value: number === 1 ? null : String(number) }];
  const permissionType = type === 'allow' ? aclPermission.ALLOW : aclPermission.DENY;
  if (type === 'allow' || type === 'deny')
    site.run({ type: 'createAcls', bindings: [{ ...acl, permissionType }] });
  if (type === 'revoke')
    site.run({ type: 'deleteAcls', filters: [{ ...acl, permissionType: aclPermission.ANY }] });
  if (type === 'password')
    site.run({ type: 'alterScramCredentials', upsertions: [user], deletions: [] });
  if (type === 'remove user' && name !== 'node')
    site.run({ type: 'alterScramCredentials', upsertions: [], deletions: [user] });
  if (type === 'create' && topicId === '') site.createTopic(name, number, 2);
  if (type === 'delete') site.run({ type: 'deleteTopics', topicIds: [topicId] });
  if (type === 'grow')
    site.run({
      type: 'createPartitions',
      validateOnly: false,
      topics: [{ name, count: number + 1, assignments: null }],
    });
  if (type === 'setting')
    site.run({
      type: 'alterConfigs',
      validateOnly: false,
      resources: [{ resourceType: 2, resourceName: name, entries }],
    });
}

function rightsOf({ state }: ExampleCluster): string[] {
  const users = [...state.scramCredentials.values()].filter(({ name }) => name !== 'node');
  return [
    ...state.aclIds.keys(),
    ...users.map(({ name, storedKey }) => `${name} ${storedKey[0]}`),
  ].sort();
}

function topicsOf({ state }: ExampleCluster): string[] {
  return Array.from(
    state.topics.values(),
    ({ name, id, partitions }) =>
      `${name} ${id} ${partitions.length} ${[...(state.configs.get(`2:${name}`) ?? [])]}`,
  ).sort();
}

function failOver(from: ExampleCluster, to: ExampleCluster): void {
  const term = siteOf(to.state).term + 1;
  for (const action of ['fail-over', 'open-topics', 'activate'] as const)
    assert.equal(alter(to, action, term).errorMessage, null);
  for (const action of ['replace', 'rejoin'] as const)
    assert.equal(alter(from, action, term).errorMessage, null);
  for (const { partitions } of to.state.topics.values())
    for (const { leaderEpoch } of partitions) assert.equal(termOfEpoch(leaderEpoch), term);
}

test('a standby has what the active site had at one moment, in both directions', async () => {
  const property = fc.property(fc.array(changes, { maxLength: 40, size: 'max' }), (history) => {
    let [active, standby] = newPair();
    const producerIds: number[] = [];
    for (const change of [...history, { type: 'follow', name: 'a', number: 1 } as const]) {
      apply(active, change);
      producerIds.push(
        active.run({ type: 'allocateProducerIds', brokerId: 1, brokerEpoch: active.epochOf(1) })
          .firstProducerId,
      );
      if (change.type === 'fail over') {
        failOver(active, standby);
        [active, standby] = [standby, active];
      }
      if (change.type !== 'follow') continue;
      const ownPassword = standby.state.scramCredentials.get('1:node');
      const allowed = [rightsOf(standby).join(), rightsOf(active).join()];
      follow(standby, active, () => assert.ok(allowed.includes(rightsOf(standby).join())));
      assert.deepEqual(rightsOf(standby), rightsOf(active));
      assert.deepEqual(topicsOf(standby), topicsOf(active));
      assert.equal(failoverTermOf(standby.state), siteOf(active.state).term);
      assert.equal(standby.state.scramCredentials.get('1:node'), ownPassword);
    }
    assert.equal(new Set(producerIds).size, producerIds.length);
  });
  await fc.assert(property, { seed: 1, numRuns: 150 });
});

test('a point with a gap is not stored, and a takeover cuts at the last one that was', () => {
  const [active, standby] = newPair();
  const topicId = active.createTopic('a', 1, 2);
  follow(standby, active);
  const store = (startOffset: number, endOffset: number): boolean => {
    const bounds = { startOffset, stableOffset: endOffset, endOffset, leaderEpoch: 0 };
    const topics = [{ topicId, partitions: [bounds] }];
    return send(standby, { point: { isCopied: true, isFinal: false, ageMs: 0, topics } })
      .isComplete;
  };
  const missed = [
    {
      name: 'a',
      topicId,
      sourceTopicId: '',
      partitions: [{ partition: 0, fromOffset: 10, toOffset: 20 }],
    },
  ];
  standby.run({
    type: 'alterLink',
    link: '__site',
    action: 'note-missed',
    entries: [],
    topics: missed,
    validateOnly: false,
    nowMs: 0,
    token: '',
  });
  assert.deepEqual([store(0, 10), store(20, 25), store(15, 30)], [true, true, false]);
  assert.equal(alter(standby, 'switch-over', 1).errorCode, errorCode.INVALID_REQUEST);
  failOver(active, standby);
  assert.equal(linkedPartitionOf(standby.state, 'a', 0).cut?.offset, 25);
  assert.equal(send(standby, { term: 0 }).errorCode, errorCode.INVALID_REQUEST);
});

test('a standby keeps the latest point, in whichever order the points arrive', async () => {
  const events = fc.record({
    type: fc.constantFrom('write', 'election', 'unclean election', 'grow'),
    partition: fc.nat(2),
    arrival: fc.nat(),
  });
  const histories = fc.array(events, { minLength: 1, maxLength: 20 });
  const property = fc.property(histories, fc.boolean(), (history, isCopied) => {
    const [active, standby] = newPair();
    const topicId = active.createTopic('a', 1, 2);
    follow(standby, active);
    const empty: PointBounds = { startOffset: 0, stableOffset: 0, endOffset: 0, leaderEpoch: 0 };
    let partitions = [empty];
    const points = history.map(({ type, partition, arrival }, order) => {
      const index = partition % partitions.length;
      const before = partitions[index] ?? empty;
      const written = { write: 3, election: 0, 'unclean election': -2, grow: 0 }[type];
      const endOffset = Math.max(0, before.endOffset + written);
      const leaderEpoch = before.leaderEpoch + (type === 'write' ? 0 : 1);
      partitions =
        type === 'grow'
          ? [...partitions, empty]
          : partitions.with(index, { ...empty, stableOffset: endOffset, endOffset, leaderEpoch });
      return { order, arrival, partitions };
    });
    let latest = -1;
    for (const point of points.toSorted((a, b) => a.arrival - b.arrival)) {
      const topics = [{ topicId, partitions: point.partitions }];
      const reply = send(standby, { point: { isCopied, isFinal: false, ageMs: 0, topics } });
      assert.equal(reply.isComplete, point.order > latest);
      latest = Math.max(latest, point.order);
      assert.deepEqual(pointOfTopic(standby.state, 'a'), points[latest]?.partitions);
    }
  });
  await fc.assert(property, { seed: 1, numRuns: 150 });
});

test('metadata that has gone back deletes nothing at the standby', () => {
  const [active, standby] = newPair();
  active.createTopic('a');
  follow(standby, active);
  assert.match(
    send(standby, { metadataOffset: 0, definitions: { topics: [], entries: [] } }).errorMessage ??
      '',
    /has copied it up to 1/,
  );
  assert.ok(standby.state.topics.has('a'));
});
