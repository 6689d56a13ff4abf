/** One sync of a link: what its steps share. A step that fails in part goes on, and notes a problem. */
import {
  type Admin,
  ClientError,
  isBrokerError,
  type LinkListing,
} from '@odradek/client/any-world';
import type { World } from '@odradek/world';
import type { LinkConfig } from './settings.ts';

/** What the broker that coordinates a link provides. */
export interface SyncParts {
  readonly world: World;
  readonly signal: AbortSignal;
  readonly source: Admin;
  readonly target: Admin;
  /** What a topic of the target has without a setting of its own; undefined if there is no such setting. */
  readonly topicDefault: (name: string) => string | null | undefined;
  readonly defaultReplicationFactor: () => number;
  readonly copiedAcls: () => readonly string[];
  /** Whether the link has promoted a topic of that name, which may have been deleted since. */
  readonly wasPromoted: (topic: string) => boolean;
  /** For the link of a standby site. `ownUsers` are those that this site's nodes need. */
  readonly pair: () => {
    readonly pairId: string;
    readonly term: number;
    readonly ownUsers: readonly string[];
  };
}

export interface SyncRun extends SyncParts {
  readonly link: string;
  readonly config: LinkConfig;
  readonly problems: string[];
}

const ITEMS_AT_ONCE = 500;

/** Undefined if the step fails. */
export async function attempt<Result>(
  run: Pick<SyncRun, 'problems'>,
  what: string,
  step: () => Promise<Result>,
): Promise<Result | undefined> {
  try {
    return await step();
  } catch (error) {
    if (!(error instanceof ClientError)) throw error;
    run.problems.push(`${what}: ${error.message}`);
    return undefined;
  }
}

/** Asks for many items at once, but one that is refused does not hold up the others. `ask` must be repeatable. */
export async function forAll<Item, Result>(
  run: SyncRun,
  what: string,
  items: readonly Item[],
  ask: (some: readonly Item[]) => Promise<readonly Result[]>,
): Promise<Result[]> {
  if (items.length === 0) return [];
  if (items.length === 1) return [...((await attempt(run, what, () => ask(items))) ?? [])];
  try {
    if (items.length <= ITEMS_AT_ONCE) return [...(await ask(items))];
  } catch (error) {
    if (!(error instanceof ClientError) || error.name === 'TimeoutError') throw error;
  }
  const half = items.length >> 1;
  return [
    ...(await forAll(run, what, items.slice(0, half), ask)),
    ...(await forAll(run, what, items.slice(half), ask)),
  ];
}

/** None if the source has no links, or does not show them. */
export function linksAtSource(
  { source, signal }: SyncRun,
  withAcls = false,
): Promise<readonly LinkListing[]> {
  return source.links.list({ signal, withAcls }).catch((error: unknown) => {
    if (isBrokerError(error, 'CLUSTER_AUTHORIZATION_FAILED')) return [];
    throw error;
  });
}
