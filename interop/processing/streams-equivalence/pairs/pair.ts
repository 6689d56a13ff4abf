/** A topology that is there twice: here, and under the same name in the Java file beside this one. */
import { serdes } from '@odradek/client/any-world';
import type { StreamsBuilder, Topology } from '@odradek/streams';

export type Pair = {
  readonly name: string;
  /** What the text of a topology has that is about Java itself. */
  readonly hidden?: RegExp;
} & (
  | { define(builder: StreamsBuilder): void }
  /** Put together node by node. */
  | { topology(): Topology }
);

export const texts = { key: serdes.string, value: serdes.string };
