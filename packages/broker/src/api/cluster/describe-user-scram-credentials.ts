/**
 * DescribeUserScramCredentials (50), version 0.
 * Does: returns the SCRAM mechanisms of users, with their iterations, but neither keys nor salts.
 *   A backup gets those in a tagged field, if it may also change them.
 * Since: 0. Spec: KIP-554.
 */
import { type Encodable, hasBackupTag, scramKeysTags } from '@odradek/wire';
import * as wire from '@odradek/wire/definitions';
import { errorCode } from '@odradek/wire/errors';
import { type Failure, failureOf } from '../../requests/error-answer.ts';
import { handler } from '../handler.ts';

type Result = NonNullable<
  Encodable<typeof wire.describeUserScramCredentials.response>['results']
>[number];
type Credentials = NonNullable<Result['credentialInfos']>;

export const describeUserScramCredentials = handler(wire.describeUserScramCredentials, {
  permissions: ['Describe Cluster', 'Alter Cluster'],
  check: (request, access, proceed) =>
    access.mayCluster(hasBackupTag(request.unknownTags) ? 'Alter' : 'Describe')
      ? proceed(request)
      : failed(request, failureOf(errorCode.CLUSTER_AUTHORIZATION_FAILED)),
  failed,
  handle: ({ users, unknownTags }, _context, { metadata }) => {
    const known = new Map<string, Credentials[number][]>();
    for (const { name, mechanism, iterations } of metadata.state.scramCredentials.values()) {
      const credentials = known.get(name);
      if (credentials === undefined) known.set(name, [{ mechanism, iterations }]);
      else credentials.push({ mechanism, iterations });
    }
    const named = users === null || users.length === 0 ? undefined : users.map(({ name }) => name);
    const asked = named ?? [...known.keys()];
    return {
      errorCode: errorCode.NONE,
      errorMessage: null,
      unknownTags: hasBackupTag(unknownTags)
        ? scramKeysTags([...metadata.state.scramCredentials.values()])
        : [],
      results: [...new Set(asked)].map((user) => {
        const isRepeated = asked.indexOf(user) !== asked.lastIndexOf(user);
        return resultOf(user, known.get(user), isRepeated);
      }),
    };
  },
});

function failed(
  { users }: wire.DescribeUserScramCredentialsRequest,
  failure: Failure,
): Failure & { results: Failure[] } {
  return { ...failure, results: (users ?? []).map(() => failure) };
}

function resultOf(user: string, credentials: Credentials | undefined, isRepeated: boolean): Result {
  if (isRepeated) {
    const reason =
      'Cannot describe SCRAM credentials for the same user twice in a single request: ';
    return refused(user, errorCode.DUPLICATE_RESOURCE, reason);
  }
  if (credentials === undefined) {
    const reason = 'Attempt to describe a user credential that does not exist: ';
    return refused(user, errorCode.RESOURCE_NOT_FOUND, reason);
  }
  return {
    user,
    errorCode: errorCode.NONE,
    errorMessage: null,
    credentialInfos: credentials.toSorted((a, b) => (a.mechanism ?? 0) - (b.mechanism ?? 0)),
  };
}

function refused(user: string, code: number, reason: string): Result {
  return { user, errorCode: code, errorMessage: `${reason}${user}`, credentialInfos: [] };
}
