/** That no API is open, and that none which changes anything goes unwritten, by mistake. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { handlers } from './handlers.ts';
import type { Permission } from './permission.ts';

const unchecked: ReadonlyMap<string, string> = new Map([
  ['SaslHandshake', 'is how one is known at all'],
  ['SaslAuthenticate', 'is how one is known at all'],
  ['GetTelemetrySubscriptions', 'needs no permission in Kafka'],
  ['PushTelemetry', 'needs no permission in Kafka'],
  ['Fetch', 'looks at each partition of its session'],
  ['DeleteTopics', 'learns names from topic ids first'],
  ['DescribeTopicPartitions', 'leaves out what may not be seen, page by page'],
  ['CreateDelegationToken', 'looks at whose the token is to be'],
  ['DescribeDelegationToken', 'shows each owner its own'],
  ['RenewDelegationToken', 'is for the owner and the renewers of the token'],
  ['ExpireDelegationToken', 'is for the owner and the renewers of the token'],
]);

test('every API is authorized before its handler runs, or is listed here with a reason', () => {
  const found = handlers.filter(({ check }) => check === undefined).map(({ api }) => api.name);
  assert.deepEqual(found.toSorted(), [...unchecked.keys()].toSorted());
});

const unwritten: ReadonlyMap<string, string> = new Map([
  ['DescribeUserScramCredentials', 'changes nothing: Alter lets a backup read the keys'],
  ['Produce', 'is sampled, also in a restore, whose topics and settings are audited'],
  ['Metadata', 'tells of the topics that it makes by itself'],
  ['DescribeCluster', 'only shows the controllers to who may change them'],
  ['StreamsGroupHeartbeat', 'makes only topics that a topology needs'],
  ['SyncLink', 'only hastens what a link does anyway, with requests that are audited'],
  ['CheckSite', 'is what the brokers of two sites ask each other every second'],
  ['TakeSitePoint', 'changes nothing: Alter lets a standby read the keys of users'],
  ['FollowSite', 'stores at a standby what was audited at the active site'],
  ['WriteTxnMarkers', 'is what coordinators say to each other; audit.log.sample may ask for it'],
]);
const changes = /^(Create|Delete|Alter|AlterConfigs|CreateTokens) /;

test('every administrative API is audited, or is listed here with a reason', () => {
  const isChange = (permission: Permission): boolean => changes.test(permission);
  const found = handlers
    .filter(({ permissions, audit }) => permissions.some(isChange) && audit?.administers !== true)
    .map(({ api }) => api.name);
  assert.deepEqual(found.toSorted(), [...unwritten.keys()].toSorted());
});
