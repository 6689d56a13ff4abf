/** The index decides as a reading of all entries would, one after the other. */
import assert from 'node:assert/strict';
import { BlockList } from 'node:net';
import test, { suite } from 'node:test';
import {
  aclOperation,
  aclPatternType,
  aclPermission,
  aclResourceType,
} from '@odradek/machines/cluster';
import * as fc from 'fast-check';
import { type AclEntry, AclIndex, type Action, type Asker } from './acl-index.ts';

const { LITERAL, PREFIXED } = aclPatternType;
const { ALLOW, DENY } = aclPermission;
const { TOPIC, GROUP } = aclResourceType;

const members: Readonly<Record<string, readonly string[]>> = {
  '10.0.0.0/30': ['10.0.0.1', '10.0.0.3'],
  '10.0.0.2/31': ['10.0.0.3'],
  '::/0': [],
};

/** As Kafka's documentation tells it, without any order or index. */
function naive(entries: readonly AclEntry[], asker: Asker, action: Action): boolean | undefined {
  const about = entries.filter(
    (entry) =>
      entry.resourceType === action.resourceType &&
      (entry.patternType === PREFIXED
        ? action.resourceName.startsWith(entry.resourceName)
        : entry.resourceName === '*' || entry.resourceName === action.resourceName),
  );
  if (about.length === 0) return undefined;
  const mine = about.filter(
    ({ principal, host }) =>
      (principal === 'User:*' || principal === asker.principal) &&
      (host === '*' || (members[host] ?? [host]).includes(asker.clientAddress)),
  );
  const implying: number[] = [aclOperation.ALL, action.operation];
  const denied = mine.some(
    (entry) => entry.permissionType === DENY && implying.includes(entry.operation),
  );
  if (denied) return false;
  if (action.operation === aclOperation.DESCRIBE) {
    implying.push(aclOperation.READ, aclOperation.WRITE, aclOperation.DELETE, aclOperation.ALTER);
  }
  if (action.operation === aclOperation.DESCRIBE_CONFIGS) implying.push(aclOperation.ALTER_CONFIGS);
  return mine.some((entry) => entry.permissionType === ALLOW && implying.includes(entry.operation));
}

const name = fc.constantFrom('a', 'ab', 'abc', 'b', '*', 'aa');
const operation = fc.constantFrom(2, 3, 4, 7, 8, 10, 11);
const principal = fc.constantFrom('User:ann', 'User:bob', 'User:*');
const host = fc.constantFrom('*', '10.0.0.1', '10.0.0.2', ...Object.keys(members));
const entries = fc
  .array(
    fc.record({
      resourceType: fc.constantFrom(TOPIC, GROUP),
      resourceName: name,
      patternType: fc.constantFrom(LITERAL, PREFIXED),
      principal,
      host,
      operation,
      permissionType: fc.constantFrom(ALLOW, ALLOW, DENY),
    }),
    { maxLength: 12, size: 'max' },
  )
  .map((all) =>
    all.map((entry, id): AclEntry => ({ type: 'accessControlEntryRecord', id: `${id}`, ...entry })),
  );

suite('an index of access control entries', () => {
  test('decides like a search through all entries', async () => {
    await fc.assert(
      fc.property(
        entries,
        fc.array(fc.nat(11)),
        fc.record({ principal, clientAddress: fc.constantFrom('10.0.0.1', '10.0.0.3') }),
        fc.record({
          resourceType: fc.constantFrom(TOPIC, GROUP),
          resourceName: fc.constantFrom('a', 'ab', 'abcd', 'b', 'c', '*'),
          operation: fc.constantFrom(3, 4, 7, 8, 10, 11),
        }),
        (all, removed, asker, action) => {
          const index = new AclIndex();
          for (const entry of all) index.add(entry);
          for (const id of removed) index.remove(`${id}`);
          const left = all.filter(({ id }) => !removed.includes(Number(id)));
          assert.equal(index.size, left.length);
          assert.equal(index.decide(asker, action), naive(left, asker, action));
        },
      ),
      { numRuns: 3000 },
    );
  });

  test('matches addresses in all formats', () => {
    const index = new AclIndex();
    const entry = {
      type: 'accessControlEntryRecord',
      resourceType: TOPIC,
      resourceName: 'a',
      patternType: LITERAL,
      principal: 'User:*',
      operation: aclOperation.READ,
    } as const;
    index.add({ ...entry, id: '1', host: '*', permissionType: ALLOW });
    index.add({ ...entry, id: '2', host: '2001:db8:0:0:0:0:0:7', permissionType: DENY });
    const action = { resourceType: TOPIC, resourceName: 'a', operation: aclOperation.READ };
    for (const [clientAddress, isAllowed] of [
      ['2001:db8::7', false],
      ['2001:db8:0:0:0:0:0:7', false],
      ['2001:db8::8', true],
    ] as const) {
      const asker = { principal: 'User:ann', clientAddress };
      assert.equal(index.decide(asker, action), isAllowed, clientAddress);
      assert.equal(index.decideSomewhere(asker, aclOperation.READ, TOPIC), isAllowed);
    }
  });

  test('matches subnets as Node’s list of blocked addresses does', async () => {
    const v4 = fc.array(fc.constantFrom(0, 1, 128, 255), { minLength: 4, maxLength: 4 });
    const v6 = fc.array(fc.constantFrom('0', '8001'), { minLength: 8, maxLength: 8 });
    const cases = fc.oneof(
      fc.tuple(fc.constant('ipv4' as const), v4, v4, fc.nat(32)),
      fc.tuple(fc.constant('ipv6' as const), v6, v6, fc.nat(128)),
    );
    const action = { resourceType: TOPIC, resourceName: 'a', operation: aclOperation.READ };
    const entry = { ...action, patternType: LITERAL, principal: 'User:*', permissionType: ALLOW };
    await fc.assert(
      fc.property(cases, ([family, network, address, length]) => {
        const separator = family === 'ipv4' ? '.' : ':';
        const [base, clientAddress] = [network.join(separator), address.join(separator)];
        const reference = new BlockList();
        reference.addSubnet(base, length, family);
        const index = new AclIndex();
        index.add({
          ...entry,
          type: 'accessControlEntryRecord',
          id: '',
          host: `${base}/${length}`,
        });
        const asker = { principal: 'User:ann', clientAddress };
        const isInside = reference.check(clientAddress, family);
        assert.equal(index.decide(asker, action), isInside);
        assert.equal(index.decideSomewhere(asker, aclOperation.READ, TOPIC), isInside);
      }),
      { numRuns: 1000 },
    );
  });

  test('matches subnets with addresses that are mapped or have an interface', () => {
    const action = { resourceType: TOPIC, resourceName: 'a', operation: aclOperation.READ };
    const entry = { ...action, patternType: LITERAL, principal: 'User:*', permissionType: ALLOW };
    for (const [subnet, clientAddress, isInside] of [
      ['10.0.0.0/8', '::ffff:10.1.2.3', true],
      ['::/0', '::ffff:10.1.2.3', false],
      ['0.0.0.0/0', '::1', false],
      ['fe80::/10', 'fe80::1%eth0', true],
      ['10.0.0.0/33', '10.0.0.0', false],
    ] as const) {
      const index = new AclIndex();
      index.add({ ...entry, type: 'accessControlEntryRecord', id: '', host: subnet });
      assert.equal(
        index.decide({ principal: 'User:ann', clientAddress }, action),
        isInside,
        subnet,
      );
    }
  });

  test('reports whether an operation is allowed on some resource', async () => {
    const names = ['a', 'ab', 'abc', 'b', 'aa', 'abq', 'aq', 'bq', 'q', '*q', 'abcq', 'aaq'];
    await fc.assert(
      fc.property(entries, principal, fc.constantFrom(3, 4), (all, who, what) => {
        const index = new AclIndex();
        for (const entry of all) index.add(entry);
        const asker = { principal: who, clientAddress: '10.0.0.1' };
        if (!index.decideSomewhere(asker, what, TOPIC)) return;
        const isAllowed = names.some((resourceName) =>
          index.decide(asker, { resourceType: TOPIC, resourceName, operation: what }),
        );
        assert.ok(isAllowed);
      }),
      { numRuns: 2000 },
    );
  });
});
