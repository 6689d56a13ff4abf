/** What a restore will not bring back as it was. */
import { namesText } from '../job.ts';
import { type ClusterState, chunksOf, type Manifest, type TopicCopy } from '../manifest.ts';

export function warningsOf(
  backup: Manifest,
  topics: readonly TopicCopy[],
  untilMs: number,
): string[] {
  const warnings = backup.omissions.map((each) => `the backup lacks ${each}`);
  const busy = topics.filter(({ wasBusy }) => wasBusy).map(({ name }) => name);
  if (busy.length > 0)
    warnings.push(
      `the backup was taken during writes to ${namesText(busy)}. A transaction of that moment may be there in part, and applications may process its input again`,
    );
  if (Number.isFinite(untilMs) && untilMs > backup.timeMs)
    warnings.push(`the backup ends before that time, at ${new Date(backup.timeMs).toISOString()}`);
  return warnings;
}

/** As with a typo in the year. Both lists have the same order. */
export function warningsOfEmptied(
  stored: readonly TopicCopy[],
  restored: readonly TopicCopy[],
): string[] {
  const hasChunks = (topic: TopicCopy | undefined): boolean =>
    topic !== undefined && chunksOf([topic]).length > 0;
  const names = stored
    .filter((topic, index) => hasChunks(topic) && !hasChunks(restored[index]))
    .map(({ name }) => name);
  if (names.length === 0) return [];
  return [`all records of ${namesText(names)} are later than that time, so none is restored`];
}

/** Only their names tell that they are a registry's. */
export function warningsOfUncut(schemas: readonly TopicCopy[]): string[] {
  const names = schemas.map(({ name }) => name).filter((name) => name !== '_schemas');
  if (names.length === 0) return [];
  return [
    `${namesText(names)} may hold schemas, and keep their records after that time. Otherwise leave them out with --exclude, and restore them with --topic`,
  ];
}

export function warningsOfRewind(
  earlier: Manifest | undefined,
  states: readonly TopicCopy[],
): string[] {
  const to =
    earlier === undefined
      ? 'the beginning'
      : `their offsets in the backup ${earlier.id}, or to the beginning where it has none`;
  const ofGroups = `what groups wrote after that time is left out, so they go back to ${to}, and write their output since then a second time. Readers of that output get it twice`;
  if (states.length === 0) return [ofGroups];
  const names = namesText(states.map(({ name }) => name));
  return [ofGroups, `the state of Streams applications goes back with their offsets: ${names}`];
}

/** The earlier backup would bring back access that was revoked, so these come from the later one. */
export function warningsOfState(
  later: Manifest,
  earlier: Manifest | undefined,
  restored: ClusterState,
): string[] {
  const names = { users: 'users', acls: 'ACLs', quotas: 'quotas', settings: 'other settings' };
  const textsOf = (items: readonly unknown[]) => new Set(items.map((each) => JSON.stringify(each)));
  const changed = (['users', 'acls', 'quotas', 'settings'] as const).filter(
    (part) =>
      restored[part] === later[part] &&
      textsOf(later[part]).symmetricDifference(textsOf(earlier?.[part] ?? [])).size > 0,
  );
  if (changed.length === 0) return [];
  return [
    `${changed.map((part) => names[part]).join(', ')} may have changed after that time. They are taken from the backup after it, ${later.id}: check them`,
  ];
}
