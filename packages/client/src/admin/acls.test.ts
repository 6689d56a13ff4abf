import assert from 'node:assert/strict';
import test from 'node:test';
import { Client } from '../node/index.ts';
import { type AclEntry, aclCreation } from './acls.ts';

const entry: AclEntry = {
  resourceType: 'topic',
  resourceName: 'orders',
  patternType: 'literal',
  principal: 'User:shop',
  host: '*',
  operation: 'read',
  permission: 'deny',
};

for (const field of ['resourceType', 'patternType', 'operation', 'permission']) {
  test(`an ACL with an unknown ${field} is refused before any request is sent`, async () => {
    await using client = new Client({ bootstrapServers: '127.0.0.1:1' });
    const admin = client.admin();
    const wrong = { ...entry, [field]: 'PREFIXED' };
    const refusal = {
      name: 'UsageError',
      message: new RegExp(`"PREFIXED" is not a valid ${field}`),
    };
    await assert.rejects(admin.createAcls([wrong]), refusal);
    await assert.rejects(admin.describeAcls(wrong), refusal);
    await assert.rejects(admin.deleteAcls([wrong]), refusal);
  });
}

test('an ACL without a pattern type is literal', () => {
  const without = Object.assign({}, entry, { patternType: undefined });
  assert.deepEqual(aclCreation(without), aclCreation(entry));
});
