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
    "The connector's stored offset is the ID of the last stream entry that it read, but the stream now has a different entry with that ID.",
  advice:
    "If the stream was replaced, the source skips the new stream's entries up to the stored offset. To read the skipped entries, delete the connector's offsets.",
});
