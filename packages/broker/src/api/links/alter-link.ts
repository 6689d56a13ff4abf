/**
 * AlterLink (1000, Odradek's own), version 0.
 * Does: creates, changes or deletes a cluster link, or changes the state of its topics.
 */
import { errorCode } from '@odradek/wire/errors';
import * as wire from '@odradek/wire/links';
import { codeOf } from '../../audit/outcome.ts';
import { handler } from '../handler.ts';

const TOKEN_BYTES = 32;

export const alterLink = handler(wire.alterLink, {
  permissions: ['Alter Cluster'],
  forwarded: 'whole',
  audit: {
    administers: true,
    operation: 'Alter',
    outcomes: ({ link, action, entries, topics, validateOnly }, answer) => [
      {
        resourceType: 'Link',
        resourceName: link,
        errorCode: codeOf(answer),
        detail: { action, names: [...entries, ...topics].map(({ name }) => name), validateOnly },
      },
    ],
  },
  handle: (
    { link, action: text, entries, topics, validateOnly },
    _context,
    { metadata, world },
  ) => {
    const action = wire.linkActions.find((each) => each === text);
    if (action === undefined)
      return { errorCode: errorCode.INVALID_REQUEST, errorMessage: 'A link has no such action.' };
    const nowMs = world.clock.nowMs();
    const token = `${link}~${Buffer.from(world.random.bytes(TOKEN_BYTES)).toString('hex')}`;
    return metadata.submit({
      type: 'alterLink',
      link,
      action,
      entries,
      topics,
      validateOnly,
      nowMs,
      token,
    });
  },
});
