/**
 * SCRAM users. Passwords are salted and hashed here: the broker never sees them.
 *
 * Spec: KIP-554.
 */
import * as wire from '@odradek/wire/definitions';
import type { World } from '@odradek/world';
import type { AskOptions, Cluster } from '../cluster/cluster.ts';
import { checkCode, throwFailures } from '../errors/errors.ts';
import { failuresOf, type Outcome } from './topics.ts';

export type ScramMechanismName = 'SCRAM-SHA-256' | 'SCRAM-SHA-512';

export interface ScramUser {
  readonly name: string;
  readonly credentials: readonly {
    readonly mechanism: ScramMechanismName;
    readonly iterations: number;
  }[];
}

export type ScramChange = {
  readonly name: string;
  readonly mechanism: ScramMechanismName;
} & (
  | { readonly password: string; readonly iterations?: number; readonly salt?: Uint8Array }
  /** Deletes the credential. */
  | { readonly password: null }
);

const kinds = {
  'SCRAM-SHA-256': { number: 1, hash: 'sha256', size: 32 },
  'SCRAM-SHA-512': { number: 2, hash: 'sha512', size: 64 },
} as const;
const ITERATIONS_DEFAULT = 4096;
const SALT_SIZE = 24;

/** All users by default. */
export async function describeScramUsers(
  cluster: Cluster,
  names: readonly string[] | undefined,
  options: AskOptions,
): Promise<readonly ScramUser[]> {
  const users = names === undefined ? null : names.map((name) => ({ name }));
  const answer = await cluster.retry('describing users', options, (attempt) =>
    cluster.any(wire.describeUserScramCredentials, { users }, attempt),
  );
  checkCode(answer.errorCode, 'users', answer.errorMessage);
  checkUsers(answer.results);
  return answer.results.map(({ user, credentialInfos }) => ({
    name: user,
    credentials: credentialInfos.map(({ mechanism, iterations }) => ({
      mechanism: mechanism === kinds['SCRAM-SHA-512'].number ? 'SCRAM-SHA-512' : 'SCRAM-SHA-256',
      iterations,
    })),
  }));
}

export async function alterScramUsers(
  world: World,
  cluster: Cluster,
  changes: readonly ScramChange[],
  options: AskOptions,
): Promise<void> {
  const removed = changes.filter((change) => change.password === null);
  const deletions = removed.map(({ name, mechanism }) => ({
    name,
    mechanism: kinds[mechanism].number,
  }));
  const upsertions = await Promise.all(changes.flatMap((change) => salted(world, change) ?? []));
  const answer = await cluster.retry('changing users', options, (attempt) =>
    cluster.any(wire.alterUserScramCredentials, { deletions, upsertions }, attempt),
  );
  checkUsers(answer.results);
}

function salted(world: World, change: ScramChange) {
  if (change.password === null) return undefined;
  const { name, mechanism, password } = change;
  const { number, hash, size } = kinds[mechanism];
  const iterations = change.iterations ?? ITERATIONS_DEFAULT;
  const salt = Buffer.from(change.salt ?? world.random.bytes(SALT_SIZE));
  const question = { hash, password: Buffer.from(password), salt, iterations, size } as const;
  return world.pool.deriveKey(question).then((key) => ({
    name,
    mechanism: number,
    iterations,
    salt,
    saltedPassword: Buffer.from(key),
  }));
}

export function checkUsers(results: readonly (Outcome & { readonly user: string })[]): void {
  const failures = failuresOf(results, ({ user }) => ({ key: user, about: 'user' }));
  throwFailures(failures, results.length);
}
