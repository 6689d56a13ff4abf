/** What the routes of the registry have in common. */
import { HttpError, integer, type Route, routeFor } from '@odradek/rest';
import type { Writer } from '../leader/writer.ts';
import { errors } from '../model/errors.ts';
import { LATEST } from '../model/schema.ts';
import type { Catalog } from '../rules/catalog.ts';

export interface Registry extends Catalog {
  readonly writer: Writer;
  readonly groupId: string;
  readonly clusterId: string;
  catchUp(): Promise<void>;
}

export const route = routeFor<Registry>();

/**
 * A consumer can ask one registry for a schema that a producer has just registered at another. So
 * before something is reported as not found, the topic is read to its end.
 */
export function retriedIfNotFound(plain: Route<Registry>): Route<Registry> {
  return {
    ...plain,
    handle: async (request, registry) => {
      try {
        return await plain.handle(request, registry);
      } catch (error) {
        if (!(error instanceof HttpError && error.status === 404)) throw error;
        await registry.catchUp().catch(() => undefined);
        return plain.handle(request, registry);
      }
    },
  };
}

export const paging = { offset: integer, limit: integer };

export function page<Item>(
  items: readonly Item[],
  {
    offset = 0,
    limit = 0,
  }: { readonly offset: number | undefined; readonly limit: number | undefined },
  limitMax = Infinity,
): readonly Item[] {
  const start = Math.max(0, offset);
  return items.slice(start, start + (limit > 0 ? Math.min(limit, limitMax) : limitMax));
}

export function parseVersion(text: string): number {
  if (text.trim().toLowerCase() === 'latest' || text === '-1') return LATEST;
  const version = /^\d+$/.test(text) ? Number(text) : 0;
  if (version < 1 || version >= 2 ** 31) throw errors.invalidVersion(text);
  return version;
}
