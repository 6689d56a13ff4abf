/**
 * Calls of the admin client in a suitable order. The name is that of the method, with a suffix
 * after a colon if there are several.
 */
import type { AclEntry, Admin, ConfigResource } from '@odradek/client';
import type { AdminScene } from './scene.ts';

export interface AdminCall {
  readonly name: string;
  run(admin: Admin, scene: AdminScene): Promise<unknown>;
}

/** Records and producers from 1970 would expire whenever a broker first looks. */
const START_MS = Date.now() - 60_000;
const t0 = { topic: 't', partition: 0 };
const nowhere = { topic: 'nowhere', partition: 0 };
const topic: ConfigResource = { type: 'topic', name: 't' };
const keys = ['retention.ms', 'cleanup.policy', 'segment.bytes'];
const entry: AclEntry = {
  resourceType: 'topic',
  resourceName: 't',
  patternType: 'literal',
  principal: 'User:ann',
  host: '*',
  operation: 'read',
  permission: 'allow',
};

function call(name: string, run: AdminCall['run']): AdminCall {
  return { name, run };
}

const ofTopics: readonly AdminCall[] = [
  call('createTopics', (admin) =>
    admin.createTopics([{ name: 't', partitions: 2, configs: { 'retention.ms': '100000' } }]),
  ),
  call('createTopics: what cannot be', (admin) =>
    admin.createTopics([
      { name: 't' },
      { name: 'a/b' },
      { name: 'none', partitions: 0 },
      { name: 'many', replicationFactor: 3 },
      { name: 'odd', configs: { 'no.such': '1' } },
    ]),
  ),
  call('listTopics', (admin) => admin.listTopics()),
  call('describeTopics', (admin) => admin.describeTopics(['t'], { includeOperations: true })),
  call('describeTopics: missing', (admin) => admin.describeTopics(['nowhere'])),
  call('describeTopics: by id', async (admin) => {
    const [found] = await admin.listTopics();
    return admin.describeTopics([{ id: found?.id ?? '' }]);
  }),
  call('describeTopicDetails', (admin) => admin.describeTopicDetails(['t'])),
  call('createPartitions', (admin) => admin.createPartitions([{ name: 't', count: 3 }])),
  call('createPartitions: fewer', (admin) => admin.createPartitions([{ name: 't', count: 1 }])),
  call('describeConfigs', (admin) => admin.describeConfigs([topic], { keys })),
  call('describeConfigs: missing', (admin) =>
    admin.describeConfigs([{ type: 'topic', name: 'nowhere' }]),
  ),
  call('alterConfigs', async (admin, scene) => {
    const changes = [
      { name: 'retention.ms', operation: 'delete' },
      { name: 'cleanup.policy', operation: 'append', value: 'compact' },
    ] as const;
    await admin.alterConfigs([{ ...topic, changes }]);
    await scene.untilApplied();
    return admin.describeConfigs([topic], { keys });
  }),
  call('alterConfigs: nonsense', (admin) => {
    const changes = [{ name: 'retention.ms', operation: 'set', value: 'soon' }] as const;
    return admin.alterConfigs([{ ...topic, changes }]);
  }),
  call('listConfigResources', async (admin, scene) => {
    const changes = [{ name: 'interval.ms', operation: 'set', value: '60000' }] as const;
    await admin.alterConfigs([{ type: 'clientMetrics', name: 'm', changes }]);
    await scene.untilApplied();
    return [await admin.listConfigResources(['clientMetrics']), await admin.listConfigResources()];
  }),
];

const ofRecords: readonly AdminCall[] = [
  call('listOffsets', async (admin, { client }) => {
    const producer = client.producer();
    for (const timestamp of [1000, 3000, 2000].map((ms) => START_MS + ms)) {
      await producer.send({ ...t0, key: 'k', value: 'v', timestamp });
    }
    const times = [-1, -2, -3, -4, START_MS + 1500, START_MS + 9000];
    const found = [];
    for (const timestamp of times) {
      const [{ offset } = { offset: NaN }] = await admin.listOffsets([{ ...t0, timestamp }]);
      found.push(offset);
    }
    return found;
  }),
  call('listOffsets: missing', (admin) =>
    admin.listOffsets([{ ...nowhere, timestamp: -1 }], { timeoutMs: 500 }),
  ),
  call('describeProducers', (admin) => admin.describeProducers(t0)),
  call('deleteRecords', (admin) => admin.deleteRecords([{ ...t0, beforeOffset: 2 }])),
  call('deleteRecords: too many', (admin) => admin.deleteRecords([{ ...t0, beforeOffset: 9 }])),
];

const ofReplicas: readonly AdminCall[] = [
  call('describeLogDirectories', async (admin) => {
    const found = await admin.describeLogDirectories(undefined, { partitions: [t0] });
    return found.map((directory) => ({ ...directory, replicas: [] }));
  }),
  call('describeReplicaLogDirectories', async (admin) => {
    const replicas = [t0, nowhere].map((partition) => ({ ...partition, broker: 1 }));
    const [there, missing] = await admin.describeReplicaLogDirectories(replicas);
    return { lag: there?.current?.offsetLag, future: there?.future, missing };
  }),
  call('alterReplicaLogDirectories', async (admin, { node }) => {
    const replica = { ...t0, broker: 1 };
    const [there] = await admin.describeReplicaLogDirectories([replica]);
    const other = there?.current?.path === node.dataDirectory ? 'more' : 'data';
    const directory = `${node.folder}/${other}`;
    await admin.alterReplicaLogDirectories([{ ...replica, directory }]);
    for (;;) {
      const [now] = await admin.describeReplicaLogDirectories([replica]);
      if (now?.current?.path === directory) return now.current.offsetLag;
    }
  }),
  call('alterReplicaLogDirectories: missing', (admin) =>
    admin.alterReplicaLogDirectories([{ ...t0, broker: 1, directory: '/no/where' }]),
  ),
  call('alterReassignments', (admin) => admin.alterReassignments([{ ...t0, replicas: [1] }])),
  call('alterReassignments: to nobody', (admin) =>
    admin.alterReassignments([
      { ...t0, replicas: [7] },
      { topic: 't', partition: 1, replicas: null },
      { ...nowhere, replicas: [1] },
    ]),
  ),
  call('listReassignments', (admin) => admin.listReassignments()),
  call('electLeaders', (admin) => admin.electLeaders('preferred')),
  call('electLeaders: unclean', (admin) => admin.electLeaders('unclean', [t0, nowhere])),
];

const ofTheCluster: readonly AdminCall[] = [
  call('describeCluster', (admin) => admin.describeCluster({ includeOperations: true })),
  call('describeQuorum', async (admin) => {
    const { leaderId, voters, observers, nodes } = await admin.describeQuorum();
    return { leaderId, voters, observers, nodes };
  }),
  call('describeVersions', async (admin) => {
    const { features } = await admin.describeVersions();
    const known = ['metadata.version', 'share.version', 'group.version', 'transaction.version'];
    return features.filter(({ name }) => known.includes(name)).toSorted(byName);
  }),
  call('updateFeatures', async (admin) => {
    const change = { name: 'share.version', type: 'safe-downgrade' } as const;
    await admin.updateFeatures([{ ...change, level: 0 }], { validateOnly: true });
    await admin.updateFeatures([{ name: 'no.such', level: 3, type: 'upgrade' }]);
  }),
  call('unregisterBroker', (admin) => admin.unregisterBroker(77)),
  call('unregisterController', (admin) => admin.unregisterController(77)),
  call('addVoter', (admin) => {
    const listeners = [{ name: 'CONTROLLER', host: 'localhost', port: 1 }];
    return admin.addVoter({ id: 1, directoryId: 'AAAAAAAAAAAAAAAAAAAAAQ', listeners });
  }),
  call('removeVoter', (admin) =>
    admin.removeVoter({ id: 7, directoryId: 'AAAAAAAAAAAAAAAAAAAAAQ' }),
  ),
];

const ofTransactions: readonly AdminCall[] = [
  call('listTransactions', async (admin, { client }) => {
    const producer = client.producer({ transactionalId: 'x' });
    await producer.initTransactions();
    producer.beginTransaction();
    await producer.send({ ...t0, key: 'k', value: 'v' });
    const open = await admin.listTransactions({ states: ['Ongoing'] });
    return [open, await admin.listTransactions({ producerIds: [987] })];
  }),
  call('describeTransaction', (admin) => admin.describeTransaction('x')),
  call('describeTransaction: missing', (admin) => admin.describeTransaction('nobody')),
  call('abortTransaction', async (admin) => {
    const writers = await admin.describeProducers(t0);
    const open = writers.find((each) => each.currentTransactionStartOffset >= 0);
    if (open === undefined) return 'none is open';
    const { producerId, producerEpoch } = open;
    const coordinatorEpoch = Math.max(0, open.coordinatorEpoch);
    await admin.abortTransaction({ ...t0, producerId, producerEpoch, coordinatorEpoch });
    return (await admin.describeProducers(t0)).map((each) => each.currentTransactionStartOffset);
  }),
  call('fenceProducer', async (admin) => {
    await admin.fenceProducer('x');
    return (await admin.describeTransaction('x'))?.partitions;
  }),
];

const ofGroups: readonly AdminCall[] = [
  call('describeGroups', async (admin, scene) => {
    await scene.join();
    return admin.describeGroups(['classic', 'consumer', 'share', 'streams'], {
      includeOperations: true,
    });
  }),
  call('describeGroups: missing', (admin) => admin.describeGroups(['nobody'])),
  call('listGroups', (admin) => admin.listGroups()),
  call('listGroups: some', (admin) => admin.listGroups({ types: ['share'], states: ['Stable'] })),
  call('alterGroupOffsets: of members', (admin) =>
    admin.alterGroupOffsets('classic', [{ ...t0, offset: 1 }]),
  ),
  call('deleteGroups: with members', (admin) => admin.deleteGroups(['classic', 'share', 'nobody'])),
  call('removeGroupMembers: a stranger', (admin) =>
    admin.removeGroupMembers('classic', [{ memberId: 'nobody' }]),
  ),
  call('removeGroupMembers', async (admin, scene) => {
    await scene.leave();
    await admin.removeGroupMembers('classic');
    return (await admin.describeGroups(['classic']))[0]?.members;
  }),
  call('alterGroupOffsets', (admin) =>
    admin.alterGroupOffsets('classic', [{ ...t0, offset: 2, metadata: 'm' }]),
  ),
  call('listGroupOffsets', (admin) => admin.listGroupOffsets('classic')),
  call('listGroupOffsets: missing', (admin) => admin.listGroupOffsets('nobody')),
  call('deleteGroupOffsets', (admin) => admin.deleteGroupOffsets('classic', [t0, nowhere])),
  call('alterShareGroupOffsets', (admin) =>
    admin.alterShareGroupOffsets('share', [{ ...t0, startOffset: 2 }]),
  ),
  call('alterShareGroupOffsets: missing', (admin) =>
    admin.alterShareGroupOffsets('share', [{ ...nowhere, startOffset: 2 }]),
  ),
  call('listShareGroupOffsets', (admin) => admin.listShareGroupOffsets('share', [t0])),
  call('deleteShareGroupOffsets', async (admin) => {
    await admin.deleteShareGroupOffsets('share', ['t']);
    return admin.listShareGroupOffsets('share');
  }),
  call('deleteShareGroupOffsets: missing', (admin) =>
    admin.deleteShareGroupOffsets('share', ['nowhere']),
  ),
  call('deleteGroups', (admin) => admin.deleteGroups(['classic', 'share'])),
];

const ofUsers: readonly AdminCall[] = [
  call('createAcls', (admin) => admin.createAcls([entry, { ...entry, principal: 'ann' }])),
  call('describeAcls', (admin) => admin.describeAcls({ principal: 'User:ann' })),
  call('deleteAcls', (admin) => admin.deleteAcls([{ resourceType: 'topic' }])),
  call('alterClientQuotas', (admin) =>
    admin.alterClientQuotas([
      { entity: { user: 'ann', 'client-id': null }, values: { producer_byte_rate: 1000 } },
    ]),
  ),
  call('alterClientQuotas: nonsense', (admin) =>
    admin.alterClientQuotas([{ entity: { user: 'ann' }, values: { no_such_rate: 1000 } }]),
  ),
  call('describeClientQuotas', (admin) =>
    admin.describeClientQuotas([{ type: 'user' }, { type: 'client-id' }]),
  ),
  call('alterScramUsers', (admin) =>
    admin.alterScramUsers([{ name: 'ann', mechanism: 'SCRAM-SHA-256', password: 'secret' }]),
  ),
  call('alterScramUsers: missing', (admin) =>
    admin.alterScramUsers([{ name: 'bob', mechanism: 'SCRAM-SHA-256', password: null }]),
  ),
  call('describeScramUsers', (admin) => admin.describeScramUsers()),
  call('describeScramUsers: missing', (admin) => admin.describeScramUsers(['bob'])),
  // Without authentication, tokens cannot be created. The suite "security" tests them.
  call('createDelegationToken', (admin) => admin.createDelegationToken()),
  call('describeDelegationTokens', (admin) => admin.describeDelegationTokens()),
  call('renewDelegationToken', (admin) => admin.renewDelegationToken('aaaa')),
  call('expireDelegationToken', (admin) => admin.expireDelegationToken('aaaa')),
];

export const adminCalls: readonly AdminCall[] = [
  ...ofTopics,
  ...ofRecords,
  ...ofReplicas,
  ...ofTheCluster,
  ...ofTransactions,
  ...ofGroups,
  ...ofUsers,
  call('deleteTopics', (admin) => admin.deleteTopics(['t', 'nowhere'])),
];

function byName(a: { readonly name: string }, b: { readonly name: string }): number {
  return a.name < b.name ? -1 : 1;
}
