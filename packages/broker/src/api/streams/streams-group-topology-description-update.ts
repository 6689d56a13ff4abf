/**
 * StreamsGroupTopologyDescriptionUpdate (93), version 0 (KIP-1331).
 * Does: refuses, as Kafka does without a plugin that stores descriptions. Members send this only when
 *   a heartbeat's response asks for it, which none does.
 */

import * as wire from '@odradek/wire/definitions';
import { errorCode } from '@odradek/wire/errors';
import { groupRefused } from '../access/refusals.ts';
import { servesStreamsGroups } from '../groups/protocols.ts';
import { handler } from '../handler.ts';

export const streamsGroupTopologyDescriptionUpdate = handler(
  wire.streamsGroupTopologyDescriptionUpdate,
  {
    permissions: ['Read Group'],
    check: (request, access, proceed) =>
      !servesStreamsGroups(access.broker) || access.may('Read', 'Group', request.groupId)
        ? proceed(request)
        : groupRefused,
    handle: () => ({
      errorCode: errorCode.UNSUPPORTED_VERSION,
      errorMessage: 'The broker has no streams group topology description plugin configured.',
    }),
  },
);
