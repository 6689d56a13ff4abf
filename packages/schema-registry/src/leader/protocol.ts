/**
 * The group protocol `sr`, by which registries elect their leader. Confluent's registry and
 * Karapace speak it too. Members say where they are, and all get the same assignment.
 */
import * as z from 'zod/mini';

export const PROTOCOL_TYPE = 'sr';
export const PROTOCOL_NAME = 'v0';

const identityType = z.object({
  host: z.string(),
  port: z.int(),
  scheme: z._default(z.enum(['http', 'https']), 'http'),
  master_eligibility: z.boolean(),
});
const assignmentType = z.object({ error: z.int(), master_identity: z.nullish(identityType) });

export type Identity = z.infer<typeof identityType>;

const DUPLICATE_URLS = 1;

export function urlOf({ scheme, host, port }: Identity): string {
  return `${scheme}://${host.includes(':') ? `[${host}]` : host}:${port}`;
}

export function encodeIdentity(identity: Identity): Buffer {
  return Buffer.from(JSON.stringify({ ...identity, version: 1 }));
}

/** The eligible member with the lowest URL leads. */
export function assignLeader(members: ReadonlyMap<string, Buffer>): ReadonlyMap<string, Buffer> {
  const all = [...members].map(([memberId, bytes]) => {
    const identity = identityType.parse(JSON.parse(bytes.toString()));
    return { memberId, identity, url: urlOf(identity) };
  });
  const leader = all
    .sort((a, b) => (a.url < b.url ? -1 : 1))
    .find(({ identity }) => identity.master_eligibility);
  const assignment = JSON.stringify({
    error: new Set(all.map(({ url }) => url)).size < all.length ? DUPLICATE_URLS : 0,
    master: leader?.memberId,
    master_identity: leader && { ...leader.identity, version: 1 },
    version: 1,
  });
  return new Map(all.map(({ memberId }) => [memberId, Buffer.from(assignment)]));
}

export type Outcome = { readonly url: string } | { readonly problem: string };

export function decodeAssignment(bytes: Buffer): Outcome {
  const { error, master_identity: leader } = assignmentType.parse(JSON.parse(bytes.toString()));
  if (error === DUPLICATE_URLS) return { problem: 'two of them advertise the same host and port' };
  if (leader?.master_eligibility !== true) return { problem: 'none of them is eligible' };
  return { url: urlOf(leader) };
}
