/**
 * AlterUserScramCredentials (51), version 0.
 * Does: sets and deletes the SCRAM credentials of users. The client sends a salted password, of which
 *   only two derived keys are stored. A restore sends those two instead, one after the other.
 * Since: 0. Spec: KIP-554, RFC 5802 §3 (the keys).
 */

import { createHash, createHmac } from 'node:crypto';
import { scramMechanism } from '@odradek/machines/cluster';
import { hasBackupTag } from '@odradek/wire';
import * as wire from '@odradek/wire/definitions';
import { nameIn } from '../../audit/details/security.ts';
import { codeOf } from '../../audit/outcome.ts';
import { handler } from '../handler.ts';

export const alterUserScramCredentials = handler(wire.alterUserScramCredentials, {
  permissions: ['Alter Cluster'],
  forwarded: 'whole',
  failed: ({ deletions, upsertions }, failure) => {
    const users = new Set([...deletions, ...upsertions].map(({ name }) => name));
    return { results: [...users].toSorted().map((user) => ({ user, ...failure })) };
  },
  audit: {
    administers: true,
    operation: 'Alter',
    *outcomes({ deletions, upsertions }, { results }) {
      for (const { user = '', ...result } of results ?? []) {
        const of = ({ name }: { readonly name: string }): boolean => name === user;
        const set = upsertions.filter(of).map(({ mechanism, iterations }) => ({
          mechanism: nameIn(scramMechanisms, mechanism),
          iterations,
        }));
        const removed = deletions.filter(of).map(({ mechanism }) => ({
          mechanism: nameIn(scramMechanisms, mechanism),
        }));
        const detail = { set, removed };
        yield { resourceType: 'User', resourceName: user, errorCode: codeOf(result), detail };
      }
    },
  },
  handle: async ({ deletions, upsertions }, _context, { metadata }) => {
    const { users } = await metadata.submit({
      type: 'alterScramCredentials',
      deletions,
      upsertions: upsertions.map(
        ({ name, mechanism, iterations, salt, saltedPassword, unknownTags }) => ({
          name,
          mechanism,
          iterations,
          // Copied, because the buffer of the request is reused.
          salt: Buffer.from(salt),
          ...(hasBackupTag(unknownTags)
            ? halvesOf(saltedPassword)
            : keysOf(mechanism, saltedPassword)),
        }),
      ),
    });
    return { results: users };
  },
});

function halvesOf(keys: Buffer): { storedKey: Buffer; serverKey: Buffer } {
  const copy = Buffer.from(keys);
  const size = copy.length >> 1;
  return { storedKey: copy.subarray(0, size), serverKey: copy.subarray(size) };
}

function keysOf(
  mechanism: number,
  saltedPassword: Buffer,
): { storedKey: Buffer; serverKey: Buffer } {
  // A change with an unknown mechanism is refused, so its keys do not matter.
  const hash = mechanism === scramMechanism.sha512 ? 'sha512' : 'sha256';
  const hmac = (text: string): Buffer => createHmac(hash, saltedPassword).update(text).digest();
  return {
    storedKey: createHash(hash).update(hmac('Client Key')).digest(),
    serverKey: hmac('Server Key'),
  };
}

const scramMechanisms: Readonly<Record<string, number>> = {
  'SCRAM-SHA-256': 1,
  'SCRAM-SHA-512': 2,
};
