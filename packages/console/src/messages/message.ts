/** What a browser asks of a topic, and what it gets. */
import * as z from 'zod/mini';
import { type Decoded, formats } from './decoder.ts';

const offset = z.int().check(z.minimum(0));
const filter = z._default(z.string().check(z.maxLength(4096)), '');
const format = z._default(z.enum(formats), 'auto');

export const messageQuery = z.object({
  topic: z.string(),
  partition: z.optional(offset),
  from: z._default(z.enum(['newest', 'oldest', 'time', 'offset', 'live']), 'newest'),
  /** The time or the offset. */
  at: z._default(offset, 0),
  /** The `next` of the previous page. */
  cursor: z.optional(z.record(z.string(), offset)),
  text: filter,
  expression: filter,
  keyFormat: format,
  valueFormat: format,
  includesUncommitted: z.optional(z.boolean()),
  /** Asks for up to this many whole messages in the order of their offsets, instead of a page. */
  exportCount: z.optional(z.int().check(z.minimum(1), z.maximum(100_000))),
});

export type MessageQuery = z.output<typeof messageQuery>;

export interface Content extends Decoded {
  /** The exact bytes. Only in exports, and never for a topic with masked fields. */
  readonly base64?: string;
}

export interface Message {
  readonly partition: number;
  readonly offset: number;
  readonly timestamp: number;
  readonly key: Content | null;
  readonly value: Content | null;
  readonly headers: readonly { readonly key: string; readonly value: Content | null }[];
}

/** One line of the response. */
export interface Progress {
  /** Of a page, all that are known so far. Live and in exports, the new ones. */
  readonly messages: readonly Message[];
  readonly scannedCount: number;
  /** The number of offsets in the range. */
  readonly totalCount: number;
  readonly warning?: string | undefined;
  /** Where the next page begins, by partition. */
  readonly next?: Readonly<Record<string, number>> | undefined;
}

const PREVIEW_LENGTH_MAX = 8192;

/** What a list needs of a message. */
export function previewOf(message: Message): Message {
  return { ...message, key: shortened(message.key), value: shortened(message.value), headers: [] };
}

function shortened(content: Content | null): Content | null {
  if (content === null || content.text.length <= PREVIEW_LENGTH_MAX) return content;
  // A slice alone would keep the whole text in memory.
  return { ...content, text: structuredClone(`${content.text.slice(0, PREVIEW_LENGTH_MAX)}…`) };
}
