/**
 * CheckHealth (1003, Odradek's own), version 0. Brokers send it to each other.
 * Does: measures a round trip, and tells the broker's clock and what it knows of the sender.
 */
import { api } from './codec/api.ts';
import { bool, bytes, type Decoded, int16, int32, int64, message } from './codec/schema.ts';

const request = message(
  'CheckHealthRequest',
  { apiKey: 1003, type: 'request', versions: '0', flexible: '0+', listeners: ['broker'] },
  {
    brokerId: int32(),
    /** Round trips were slow, so the receiver should measure its stalls closely. */
    isSuspicious: bool(),
    /** Ignored. It finds out whether large packets arrive. */
    padding: bytes(),
  },
);

const response = message(
  'CheckHealthResponse',
  { apiKey: 1003, type: 'response', versions: '0', flexible: '0+' },
  {
    errorCode: int16(),
    /** The machine's own time of day, also if the broker knows it to be wrong. */
    clockMs: int64(),
    /** For how long its event loop has stood still, since it started. */
    stalledMs: int64(),
    /** It writes so much that its network may be slow for that reason. */
    isLoaded: bool(),
    metadataOffset: int64(),
    /** The sender is fenced or avoided, so its partitions have other leaders. */
    isSenderReplaced: bool(),
  },
);

export const checkHealth = api(request, response);
export type CheckHealthRequest = Decoded<typeof request>;
export type CheckHealthResponse = Decoded<typeof response>;
