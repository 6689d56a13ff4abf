/** Restores what is not records: settings, offsets, users, quotas and ACLs. Each step can be repeated. */
import { some } from '@odradek/world/text';
import { warn } from '../../context/context.ts';
import type { Job } from '../job.ts';
import type { ClusterState, GroupCopy, SettingsCopy, UserCopy } from '../manifest.ts';

/** Well below the 10,000 records that a controller writes for one request. */
const CHANGES_MAX = 1000;

export async function setConfigs(
  { admin, ask }: Job,
  { configs, ...resource }: SettingsCopy,
): Promise<void> {
  const changes = Object.entries(configs).map(
    ([name, value]) => ({ name, operation: 'set', value }) as const,
  );
  if (changes.length > 0) await admin.alterConfigs([{ ...resource, changes }], ask);
}

export function restoreGroups(
  { admin, ask, limiter }: Job,
  groups: readonly GroupCopy[],
): Promise<void> {
  return limiter.runEach(groups, ({ id, type, offsets }) =>
    type === 'share'
      ? admin.alterShareGroupOffsets(
          id,
          offsets.map(({ topic, partition, offset }) => ({
            topic,
            partition,
            startOffset: offset,
          })),
          ask,
        )
      : admin.alterGroupOffsets(id, offsets, ask),
  );
}

export async function restoreAccess(
  job: Job,
  { users, quotas, acls }: ClusterState,
): Promise<void> {
  const { admin, ask } = job;
  if (users.length > 0) await restoreUsers(job, users);
  for (const some of portions(quotas)) await admin.alterClientQuotas(some, ask);
  // Denials first, so that nothing is allowed in between that was not allowed before.
  const ordered = acls.toSorted(
    (a, b) => Number(b.permission === 'deny') - Number(a.permission === 'deny'),
  );
  for (const some of portions(ordered)) await admin.createAcls(some, ask);
}

/** Users that exist keep their passwords: the nodes, and this command, log in with them. */
async function restoreUsers(job: Job, copies: readonly UserCopy[]): Promise<void> {
  const { admin, ask } = job;
  const bytes = (text: string): Buffer => Buffer.from(text, 'base64');
  const storedKeys = new Set(copies.map(({ storedKey }) => storedKey));
  const existing = (await admin.backup.readScramKeys(undefined, ask)) ?? [];
  const others = existing.filter(
    ({ storedKey }) => !storedKeys.has(Buffer.from(storedKey).toString('base64')),
  );
  const kept = new Set(others.map(({ name }) => name)).intersection(
    new Set(copies.map(({ name }) => name)),
  );
  if (kept.size > 0)
    warn(
      job,
      'restore.passwords-kept',
      `these users exist already, and keep their present passwords: ${some([...kept])}`,
    );
  const users = copies
    .filter(({ name }) => !kept.has(name))
    .map((user) => ({
      ...user,
      salt: bytes(user.salt),
      storedKey: bytes(user.storedKey),
      serverKey: bytes(user.serverKey),
    }));
  for (const ofMechanism of Map.groupBy(users, ({ mechanism }) => mechanism).values())
    for (const some of portions(ofMechanism)) await admin.backup.writeScramKeys(some, ask);
}

function* portions<Item>(items: readonly Item[]): Generator<readonly Item[], void> {
  for (let from = 0; from < items.length; from += CHANGES_MAX)
    yield items.slice(from, from + CHANGES_MAX);
}
