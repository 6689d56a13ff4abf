/**
 * UnregisterController (94), version 0.
 * Does: removes the registration of a controller that has left the cluster, so that its features no
 *   longer limit the cluster's.
 * Since: 0. Spec: KIP-1312.
 */

import * as wire from '@odradek/wire/definitions';
import { codeOf } from '../../audit/outcome.ts';
import { handler } from '../handler.ts';

export const unregisterController = handler(wire.unregisterController, {
  permissions: ['Alter Cluster'],
  forwarded: 'whole',
  audit: {
    administers: true,
    operation: 'Alter',
    outcomes: ({ controllerId }, answer) => [
      { resourceType: 'Controller', resourceName: String(controllerId), errorCode: codeOf(answer) },
    ],
  },
  handle: ({ controllerId }, _context, { metadata }) =>
    metadata.submit({ type: 'unregisterController', controllerId }),
});
