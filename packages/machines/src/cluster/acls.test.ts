/** Access control entries: what may be made, what a filter finds, what is removed. */
import assert from 'node:assert/strict';
import test, { suite } from 'node:test';
import { errorCode } from '@odradek/wire/errors';
import {
  aclOperation,
  aclPatternType,
  aclPermission,
  aclResourceType,
  applyAccessControl,
  findAcls,
} from './acls.ts';
import type { AclBinding, AclFilter } from './commands.ts';
import { ExampleCluster } from './testing/example-cluster.ts';

const binding: AclBinding = {
  resourceType: aclResourceType.TOPIC,
  resourceName: 'orders',
  patternType: aclPatternType.LITERAL,
  principal: 'User:ann',
  host: '*',
  operation: aclOperation.READ,
  permissionType: aclPermission.ALLOW,
};

const everything: AclFilter = {
  resourceType: aclResourceType.ANY,
  resourceName: null,
  patternType: aclPatternType.ANY,
  principal: null,
  host: null,
  operation: aclOperation.ANY,
  permissionType: aclPermission.ANY,
};

function make(cluster: ExampleCluster, ...bindings: AclBinding[]) {
  return cluster.run({ type: 'createAcls', bindings }).outcomes;
}

function messageFor(change: Partial<AclBinding>): string | null | undefined {
  const cluster = new ExampleCluster();
  const [outcome] = make(cluster, { ...binding, ...change });
  assert.equal(outcome?.errorCode, errorCode.INVALID_REQUEST);
  assert.equal(cluster.state.acls.size, 0);
  return outcome?.errorMessage;
}

suite('access control entries', () => {
  test('are made once, however often they are asked for', () => {
    const cluster = new ExampleCluster();
    const before = cluster.log.length;
    const outcomes = make(cluster, binding, { ...binding }, { ...binding, host: '10.0.0.1' });
    assert.deepEqual(
      outcomes.map(({ errorCode: code }) => code),
      [0, 0, 0],
    );
    make(cluster, binding);
    assert.equal(cluster.log.length - before, 2);
    const { id: _id, ...entry } = cluster.state.acls.values().next().value!;
    assert.deepEqual(entry, { type: 'accessControlEntryRecord', ...binding });
  });

  test('are the same for one address, however it is written', () => {
    const cluster = new ExampleCluster();
    const [short, java] = ['2001:db8::7', '2001:db8:0:0:0:0:0:7'];
    make(cluster, { ...binding, host: short }, { ...binding, host: java });
    make(cluster, { ...binding, host: java });
    assert.equal(cluster.state.acls.size, 1);
    for (const host of [short, java, '2001:DB8::0007']) {
      const found = [...findAcls(cluster.state, { ...everything, host })];
      assert.deepEqual(
        found.map((acl) => acl.host),
        [short],
        'shown as it was made',
      );
    }
    assert.deepEqual([...findAcls(cluster.state, { ...everything, host: '2001:db8::8' })], []);
    cluster.run({ type: 'deleteAcls', filters: [{ ...everything, host: java }] });
    assert.equal(cluster.state.acls.size, 0);
  });

  test('may have a subnet as their host from metadata version 4.4-IV1 on', () => {
    const codes = (cluster: ExampleCluster): number[] =>
      ['10.0.0.0/8', '2001:db8::/32', '10.0.0.0/33', '::ffff:10.0.0.0/104', ''].map(
        (host) => make(cluster, { ...binding, host })[0]!.errorCode,
      );
    const { INVALID_REQUEST: invalid, UNSUPPORTED_VERSION: early } = errorCode;
    assert.deepEqual(codes(new ExampleCluster().activate(32)), [0, 0, invalid, invalid, invalid]);
    const older = new ExampleCluster().activate(31);
    assert.deepEqual(codes(older), [early, early, early, early, invalid]);
    // Odradek 0.3.0 stored any host, and a script may ask for such an entry again.
    const stored = { ...binding, host: '10.0.0.0/8' };
    applyAccessControl(older.state, { type: 'accessControlEntryRecord', id: 'old', ...stored });
    assert.equal(make(older, stored)[0]?.errorCode, 0);
  });

  test('must name one thing, in a way that is known', () => {
    assert.equal(messageFor({ resourceType: 1 }), 'Invalid resourceType ANY');
    assert.equal(messageFor({ resourceType: 99 }), 'Invalid resourceType UNKNOWN');
    assert.equal(messageFor({ patternType: 2 }), 'Invalid patternType MATCH');
    assert.equal(messageFor({ operation: 1 }), 'Invalid operation ANY');
    assert.equal(messageFor({ permissionType: 1 }), 'Invalid permissionType ANY');
    assert.equal(messageFor({ resourceName: '' }), 'Invalid empty resource name');
    assert.match(messageFor({ principal: 'ann' }) ?? '', /no colon is present/);
    assert.match(
      messageFor({ resourceType: aclResourceType.CLUSTER, resourceName: 'mine' }) ?? '',
      /only valid name for the CLUSTER resource is kafka-cluster/,
    );
  });

  test('that are refused leave the others of the request alone', () => {
    const cluster = new ExampleCluster();
    const outcomes = make(cluster, { ...binding, principal: 'ann' }, binding);
    assert.deepEqual(
      outcomes.map(({ errorCode: code }) => code),
      [errorCode.INVALID_REQUEST, 0],
    );
    assert.equal(cluster.state.acls.size, 1);
  });

  test('are too many for one request beyond ten thousand', () => {
    const cluster = new ExampleCluster();
    const bindings = Array.from({ length: 10_001 }, (_, at) => ({
      ...binding,
      resourceName: `topic-${at}`,
    }));
    const outcomes = make(cluster, ...bindings);
    assert.equal(outcomes[0]?.errorCode, errorCode.POLICY_VIOLATION);
    assert.equal(cluster.state.acls.size, 0);
  });

  test('are found by their pattern, or by what their pattern matches', () => {
    const cluster = new ExampleCluster();
    const prefixed = { ...binding, resourceName: 'ord', patternType: aclPatternType.PREFIXED };
    make(cluster, binding, prefixed, { ...binding, resourceName: '*' });
    const names = (filter: Partial<AclFilter>): string[] =>
      Array.from(findAcls(cluster.state, { ...everything, ...filter }), (acl) => acl.resourceName);
    assert.deepEqual(names({}), ['orders', 'ord', '*']);
    assert.deepEqual(names({ resourceName: 'orders' }), ['orders']);
    const { MATCH, PREFIXED } = aclPatternType;
    assert.deepEqual(names({ resourceName: 'orders', patternType: MATCH }), ['orders', 'ord', '*']);
    assert.deepEqual(names({ resourceName: 'other', patternType: MATCH }), ['*']);
    assert.deepEqual(names({ resourceName: 'orders', patternType: PREFIXED }), []);
    assert.deepEqual(names({ patternType: PREFIXED }), ['ord']);
    assert.deepEqual(names({ principal: 'User:bob' }), []);
    assert.deepEqual(names({ operation: aclOperation.WRITE }), []);
  });

  test('are removed by filters, and shown under each that they fit', () => {
    const cluster = new ExampleCluster();
    make(cluster, binding, { ...binding, operation: aclOperation.WRITE });
    const { results } = cluster.run({
      type: 'deleteAcls',
      filters: [
        { ...everything, operation: aclOperation.READ },
        everything,
        { ...everything, resourceType: 99 },
      ],
    });
    assert.deepEqual(
      results.map(({ errorCode: code, matching }) => [code, matching.length]),
      [
        [0, 1],
        [0, 2],
        [errorCode.INVALID_REQUEST, 0],
      ],
    );
    assert.equal(cluster.state.acls.size, 0);
    assert.equal(cluster.state.aclIds.size, 0);
    assert.equal(cluster.log.at(-1)?.type, 'removeAccessControlEntryRecord');
    make(cluster, binding);
    assert.equal(cluster.state.acls.size, 1);
  });
});
