/**
 * MarkSitePoint (1008, Odradek's own), version 0. Brokers send it to each other.
 * Does: takes one step of a recovery point.
 */
import * as wire from '@odradek/wire/sites';
import { handler } from '../handler.ts';

export const markSitePoint = handler(wire.markSitePoint, {
  permissions: ['ClusterAction Cluster'],
  isMetered: false,
  handle: ({ pointId, step }, _context, { points }) => points.marker.mark(pointId, step),
});
