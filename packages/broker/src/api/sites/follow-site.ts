/**
 * FollowSite (1009, Odradek's own), version 0.
 * Does: stores the definitions or a recovery point that the standby has got from the active site.
 */
import { errorCode } from '@odradek/wire/errors';
import * as wire from '@odradek/wire/sites';
import { decodeEntry, UnreadableEntry } from '../../metadata/entry-codec.ts';
import { handler } from '../handler.ts';

export const followSite = handler(wire.followSite, {
  permissions: ['Alter Cluster'],
  forwarded: 'whole',
  isMetered: false,
  handle: ({ definitions: sent, ...request }, _context, { metadata, world }) => {
    try {
      // Copied, since the state would otherwise keep the whole request for one user's keys.
      const definitions = sent && {
        topics: sent.topics,
        entries: sent.records.map((each) => decodeEntry(Buffer.from(each))),
      };
      return metadata.submit({
        type: 'followSite',
        ...request,
        definitions,
        nowMs: world.clock.nowMs(),
      });
    } catch (error) {
      if (!(error instanceof UnreadableEntry)) throw error;
      const errorMessage = `This site cannot read the other one's metadata: ${error.message}. Upgrade this site.`;
      return { errorCode: errorCode.INVALID_REQUEST, errorMessage };
    }
  },
});
