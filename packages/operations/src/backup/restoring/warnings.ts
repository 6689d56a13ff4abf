/** What a restore will not bring back as it was. */
import { some } from '@odradek/world/text';
import type { Warning, WarningCode } from '../../context/events.ts';
import { VIEW_PREFIX, VIEWS_FLAG } from '../../topics/views.ts';
import { chunksOf, type Manifest, omissionsOf, type TopicCopy } from '../manifest.ts';

/** The result of a step of planning. */
export interface WarnedTopics {
  readonly topics: readonly TopicCopy[];
  readonly warnings: readonly Warning[];
}

/** One warning that names the topics, or none if there is no topic. */
export function warningAbout(
  topics: readonly { readonly name: string }[],
  code: WarningCode,
  messageFor: (names: string) => string,
): Warning[] {
  if (topics.length === 0) return [];
  return [{ code, message: messageFor(some(topics.map(({ name }) => name))) }];
}

export function warningsOf(
  backup: Manifest,
  topics: readonly TopicCopy[],
  untilMs: number,
): Warning[] {
  const early: Warning = {
    code: 'restore.time-outside',
    message: `the backup ends before that time, at ${new Date(backup.timeMs).toISOString()}`,
  };
  return [
    ...omissionsOf(backup),
    ...warningsOfViews(backup, topics),
    ...warningAbout(
      topics.filter(({ wasBusy }) => wasBusy),
      'restore.busy-topics',
      (names) =>
        `the backup was taken during writes to ${names}. A transaction of that moment may be there in part, and applications may process its input again`,
    ),
    ...(Number.isFinite(untilMs) && untilMs > backup.timeMs ? [early] : []),
  ];
}

/** A view knows its topics by their ids, which a restore cannot keep. */
function warningsOfViews({ groups, settings }: Manifest, topics: readonly TopicCopy[]): Warning[] {
  const hasViews =
    groups.some(({ id }) => id.startsWith(VIEW_PREFIX)) ||
    settings.some(({ configs }) => VIEWS_FLAG in configs);
  return warningAbout(
    topics.filter(({ name }) => hasViews && name === '_sql-catalog'),
    'restore.views-stopped',
    (names) =>
      `the SQL views in ${names} will fail, since restored topics have new ids. Their topics keep the rows of the backup. To run a view again, drop it, delete its topic, and create it again`,
  );
}

/** As with a typo in the year. Both lists have the same order. */
export function warningsOfEmptied(
  stored: readonly TopicCopy[],
  restored: readonly TopicCopy[],
): Warning[] {
  const hasChunks = (topic: TopicCopy | undefined): boolean =>
    topic !== undefined && chunksOf([topic]).length > 0;
  return warningAbout(
    restored.filter((topic, index) => hasChunks(stored[index]) && !hasChunks(topic)),
    'restore.time-outside',
    (names) => `all records of ${names} are later than that time, so none is restored`,
  );
}

export function warningsOfRewind(
  earlier: Manifest | undefined,
  states: readonly TopicCopy[],
): Warning[] {
  const code = 'restore.groups-rewound';
  const to =
    earlier === undefined
      ? 'the beginning'
      : `their offsets in the backup ${earlier.id}, or to the beginning where it has none`;
  const message = `what groups wrote after that time is left out, so they go back to ${to}, and write their output since then a second time. Readers of that output get it twice`;
  return [
    { code, message },
    ...warningAbout(
      states,
      code,
      (names) => `the state of Streams applications goes back with their offsets: ${names}`,
    ),
  ];
}

/** The earlier backup would bring back access that was revoked, so these come from the later one. */
export function warningsOfState(later: Manifest, earlier: Manifest | undefined): Warning[] {
  const words = { users: 'users', acls: 'ACLs', quotas: 'quotas', settings: 'other settings' };
  const textsOf = (items: readonly unknown[]) => new Set(items.map((each) => JSON.stringify(each)));
  const changed = (['users', 'acls', 'quotas', 'settings'] as const).filter(
    (part) => textsOf(later[part]).symmetricDifference(textsOf(earlier?.[part] ?? [])).size > 0,
  );
  return warningAbout(
    changed.map((part) => ({ name: words[part] })),
    'restore.state-changed',
    (names) =>
      `${names} may have changed after that time. They are taken from the backup after it, ${later.id}: check them`,
  );
}
