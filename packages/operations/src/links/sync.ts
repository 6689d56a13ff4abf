/** Syncs what a link copies besides records. The coordinating broker calls it, and it may be cut off anywhere. */
import type { LeftOut, SyncReport } from '@odradek/wire/links';
import { leftOutAs } from './left-out.ts';
import type { LinkConfig } from './settings.ts';
import { syncAcls } from './sync-acls.ts';
import { GroupSync } from './sync-groups.ts';
import { attempt, type SyncParts, type SyncRun } from './sync-run.ts';
import { syncTopics } from './sync-topics.ts';

/** Returns its problems. A subject that cannot be copied is none if `excuses` says so. */
export type CopySchemas = (excuses?: (subject: string) => boolean) => Promise<readonly string[]>;

/** In any context. */
const SUBJECT_OF_TOPIC = /^(?::\.[^:]*:)?([\w.-]+)-(?:key|value)$/;
const PROBLEMS_MAX = 20;
const PROBLEM_LENGTH_MAX = 2000;

/** Returns what runs one sync. That rejects if the source or this cluster does not answer at all. */
export function linkSync(
  link: string,
  config: LinkConfig,
  parts: SyncParts,
  copySchemas?: CopySchemas,
): () => Promise<Omit<SyncReport, 'ageMs'>> {
  const groups = new GroupSync();
  return async () => {
    const run: SyncRun = { ...parts, link, config, problems: [] };
    const { followed, scope, late, existing, skipped, hasRegistry } = await syncTopics(run);
    // Once all is promoted, the source no longer decides anything here.
    const isActive = followed.length > 0;
    const activeGroups = isActive
      ? await attempt(run, 'groups', () => groups.sync(run, followed))
      : [];
    const leftOut = leftOutAs('topic-after-promotion', late);
    if (isActive) leftOut.push(...((await attempt(run, 'ACLs', () => syncAcls(run, scope))) ?? []));
    if (isActive && copySchemas !== undefined)
      leftOut.push(...(await syncSchemas(run, copySchemas, new Set(scope.followed))));
    if (isActive && hasRegistry && copySchemas === undefined && !config['subjects.include'].isEmpty)
      run.problems.push(
        'schemas: the source has a registry. Set schema.registry.url, or leave subjects.include empty',
      );
    const problems = run.problems
      .slice(0, PROBLEMS_MAX)
      .map((text) => text.slice(0, PROBLEM_LENGTH_MAX));
    return { problems, existing, skipped, activeGroups: activeGroups ?? [], leftOut };
  };
}

/** No copied record needs the subject of another topic. That of a view differs whenever both sides have created it. */
async function syncSchemas(
  run: SyncRun,
  copySchemas: CopySchemas,
  topics: ReadonlySet<string>,
): Promise<LeftOut[]> {
  const excused: string[] = [];
  const excuses = (subject: string): boolean => {
    const topic = SUBJECT_OF_TOPIC.exec(subject)?.[1];
    if (topic === undefined || topics.has(topic)) return false;
    excused.push(subject);
    return true;
  };
  run.problems.push(...((await attempt(run, 'schemas', () => copySchemas(excuses))) ?? []));
  return leftOutAs('subject-without-topic', excused);
}
