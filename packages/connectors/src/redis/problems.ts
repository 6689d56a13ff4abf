/** The problems of the Redis source. */
import { problemKind } from '@odradek/connect';

export const streamBehind = problemKind({
  code: 'redis.stream-behind',
  severity: 'stalled',
  meaning: "The last entry of the Redis stream is earlier than the connector's stored offset.",
  advice: "If the stream was recreated, reset the connector's offsets.",
});

export const streamReplaced = problemKind({
  code: 'redis.stream-replaced',
  severity: 'data-in-doubt',
  meaning:
    'The stream entry at the stored offset differs from the entry that the source read at that offset earlier.',
  advice:
    "If the stream was replaced, the source skips the new stream's entries up to the stored offset. To read those entries, delete the connector's offsets.",
});
