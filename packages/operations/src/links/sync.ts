/** Syncs what a link copies besides records. The coordinating broker calls it, and it may be cut off anywhere. */
import type { SyncReport } from '@odradek/wire/links';
import type { LinkConfig } from './settings.ts';
import { syncAcls } from './sync-acls.ts';
import { GroupSync } from './sync-groups.ts';
import { attempt, type SyncParts, type SyncRun } from './sync-run.ts';
import { syncTopics } from './sync-topics.ts';

/** Returns its problems. */
export type CopySchemas = () => Promise<readonly string[]>;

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
    const { followed, promoted, existing, skipped, hasRegistry } = await syncTopics(run);
    // Once all is promoted, the source no longer decides anything here.
    const isActive = followed.length > 0;
    const activeGroups = isActive
      ? await attempt(run, 'groups', () => groups.sync(run, followed))
      : [];
    if (isActive) await attempt(run, 'ACLs', () => syncAcls(run, followed, promoted));
    if (isActive && copySchemas !== undefined)
      run.problems.push(...((await attempt(run, 'schemas', copySchemas)) ?? []));
    if (isActive && hasRegistry && copySchemas === undefined && !config['subjects.include'].isEmpty)
      run.problems.push(
        'schemas: the source has a registry. Set schema.registry.url, or leave subjects.include empty',
      );
    const problems = run.problems
      .slice(0, PROBLEMS_MAX)
      .map((text) => text.slice(0, PROBLEM_LENGTH_MAX));
    return { problems, existing, skipped, activeGroups: activeGroups ?? [] };
  };
}
