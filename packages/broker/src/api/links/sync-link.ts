/**
 * SyncLink (1002, Odradek's own), version 0.
 * Does: syncs a link's topics, groups, ACLs and schemas now, and responds when that is done.
 */
import { errorCode } from '@odradek/wire/errors';
import * as wire from '@odradek/wire/links';
import { handler } from '../handler.ts';

export const syncLink = handler(wire.syncLink, {
  permissions: ['Alter Cluster'],
  handle: async ({ link, maxAgeMs }, _context, { links }) => {
    if (!links.canRun) {
      const errorMessage = 'This broker was started without its services, and cannot run links.';
      return { errorCode: errorCode.INVALID_REQUEST, errorMessage };
    }
    const isDone = (await links.running?.syncWithin(link, maxAgeMs)) === true;
    return { errorCode: isDone ? errorCode.NONE : errorCode.NOT_COORDINATOR, errorMessage: null };
  },
});
