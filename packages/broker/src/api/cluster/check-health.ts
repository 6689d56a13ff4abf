/**
 * CheckHealth (1003, Odradek's own), version 0. Brokers send it to each other.
 * Does: returns this broker's clock, its stalls, and whether the sender has been replaced as a leader.
 */
import * as wire from '@odradek/wire';
import { handler } from '../handler.ts';

export const checkHealth = handler(wire.checkHealth, {
  permissions: ['ClusterAction Cluster'],
  isMetered: false,
  handle: (request, _context, { health }) => health.answer(request),
});
