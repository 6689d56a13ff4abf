/** Where the source is in its list, and whether that is still the list which the settings select. */
import { hash } from 'node:crypto';
import { ConfigError, type Position, type SourceTask, toDisplayText } from '@odradek/connect';
import type { ApiClient } from './api-client.ts';
import { firstPage, getPage, idOf } from './pages.ts';
import { listChanged } from './problems.ts';
import { StatusError } from './request.ts';
import type { Config } from './source-settings.ts';

/** A page, and the number of its items that were read. */
interface Place {
  readonly page: string;
  readonly read: number;
}

/** The item that was read last, by which a list is told from another one at the same URL. */
interface Mark {
  readonly markPage: string;
  readonly mark: string;
}

interface Progress {
  readonly place: Place;
  readonly mark: Mark | undefined;
  /** Of the items before the place. An offset of an earlier release lacks it. */
  readonly count: number | null;
}

/** The fields of an offset that say which list it is of. The query is hashed, since it may hold a secret. */
export function selectionOf({ url, paging, 'items.pointer': items }: Config): Position {
  return { paging, query: hash('sha256', new URL(url).search).slice(0, 6), items };
}

export function startOf(config: Config): Progress {
  return { place: { page: firstPage(config), read: 0 }, mark: undefined, count: 0 };
}

export async function resume(
  api: ApiClient,
  task: SourceTask<Config>,
  stored: Position,
): Promise<Progress> {
  const { config, log } = task;
  if ((stored['paging'] ?? config.paging) !== config.paging)
    throw new ConfigError(
      `the stored offset is a page of paging=${stored['paging']}, not of ${config.paging}. Reset the connector's offsets`,
    );
  const { page, read, markPage, mark, count } = stored;
  const progress = {
    place: { page: String(page), read: Number(read) },
    mark: typeof markPage === 'string' && typeof mark === 'string' ? { markPage, mark } : undefined,
    count: typeof count === 'number' ? count : null,
  };
  if (
    Object.entries(selectionOf(config)).every(([name, value]) => (stored[name] ?? value) === value)
  )
    return progress;
  log.info('url or items.pointer has changed: the task looks for the item that it has read last');
  const found = await findAgain(api, config, progress);
  log.info(found ? 'it is the same list' : 'it is another list, and is read from its start');
  return found ?? startOf(config);
}

export function placeAfter(config: Config, page: string, index: number, item: unknown): Place {
  return config.paging === 'last-item'
    ? { page: idOf(item, config), read: 0 }
    : { page, read: index + 1 };
}

export function markOf(markPage: string, item: unknown): Mark {
  return { markPage, mark: hash('sha256', toDisplayText(item)).slice(0, 12) };
}

/** `before` is the item that precedes the new ones on their page. */
export async function checkMark(
  api: ApiClient,
  { config, setProblem }: SourceTask<Config>,
  { markPage, mark }: Mark,
  before: unknown,
): Promise<void> {
  const candidates =
    config.paging === 'last-item' ? await itemsAt(api, config, markPage) : [before];
  if (candidates?.every((item) => markOf(markPage, item).mark !== mark))
    setProblem(
      listChanged(),
      'the item that was read last has changed or moved, and the task goes on after its place',
    );
}

/**
 * Another query may select another list, or only have a new key for the API or another size of pages.
 * It is the same list if the same item comes after as many others.
 */
async function findAgain(
  api: ApiClient,
  config: Config,
  { mark, count }: Progress,
): Promise<Progress | undefined> {
  if (mark === undefined || config['poll.mode'] === 'all') return undefined;
  const seen = new Set<string>();
  let passed = 0;
  for (let page: string | undefined = firstPage(config); page !== undefined && !seen.has(page);) {
    const { items, next } = await getPage(api, config, page);
    for (const [index, item] of items.entries()) {
      if (++passed < (count ?? 0)) continue;
      const own = markOf(page, item);
      if (own.mark === mark.mark)
        return { place: placeAfter(config, page, index, item), mark: own, count: passed };
      if (count !== null) return undefined;
    }
    seen.add(page);
    page = next;
  }
  return undefined;
}

/** Undefined if that page has expired. */
async function itemsAt(
  api: ApiClient,
  config: Config,
  page: string,
): Promise<readonly unknown[] | undefined> {
  try {
    return (await getPage(api, config, page)).items;
  } catch (error) {
    if (error instanceof StatusError) return undefined;
    throw error;
  }
}
