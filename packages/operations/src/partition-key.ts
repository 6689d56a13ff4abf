/** A partition as a key of maps, and as messages name it. */
import type { TopicPartition } from '@odradek/client/any-world';

export function keyOf({ topic, partition }: TopicPartition): string {
  return `${topic}-${partition}`;
}
