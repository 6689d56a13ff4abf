/** What a browser asks of a topic, and what it gets. */
import * as z from 'zod/mini';
import { originOf } from './dead-letters.ts';
import { type Decoded, formats } from './decoder.ts';
import { type Fields, fieldsOf } from './fields.ts';

const offset = z.int().check(z.minimum(0));
const filter = z._default(z.string().check(z.maxLength(4096)), '');
const format = z._default(z.enum(formats), 'auto');

export const messageQuery = z.object({
  topic: z.string(),
  partition: z.optional(offset),
  from: z._default(z.enum(['newest', 'oldest', 'time', 'offset', 'live']), 'newest'),
  /** The time or the offset. */
  at: z._default(offset, 0),
  /** Each partition ends before its first message that is later than this time. */
  until: z.optional(offset),
  /** The `next` of the previous page. Live, it asks for one answer instead of a stream: begin with `{}`. */
  cursor: z.optional(z.record(z.string(), offset)),
  text: filter,
  expression: filter,
  keyFormat: format,
  valueFormat: format,
  includesUncommitted: z.optional(z.boolean()),
  /** The paths of fields that previews must have, however many others there are. */
  columns: z.optional(z.array(z.string()).check(z.maxLength(200))),
  /** Asks for up to this many whole messages in the order of their offsets, instead of a page. */
  exportCount: z.optional(z.int().check(z.minimum(1), z.maximum(100_000))),
  /** Sends the matches to another topic, instead of returning them. */
  replay: z.optional(
    z.object({
      /** By default, the one that each dead letter names. */
      topic: z.optional(z.string().check(z.minLength(1))),
      /** The id of the topic in which the user chose the messages. */
      sourceId: z.optional(z.string()),
      /** Only these messages. */
      places: z.optional(z.array(z.object({ partition: offset, offset })).check(z.maxLength(200))),
      dropsErrorHeaders: z.optional(z.boolean()),
    }),
  ),
});

export type MessageQuery = z.output<typeof messageQuery>;

export interface Content extends Decoded {
  /** The exact bytes. Only in exports, and never for a masked message. */
  readonly base64?: string;
}

/** Only previews have fields. */
export interface Message extends Partial<Fields> {
  readonly partition: number;
  readonly offset: number;
  readonly timestamp: number;
  readonly key: Content | null;
  readonly value: Content | null;
  readonly headers: readonly { readonly key: string; readonly value: Content | null }[];
  /** Something in it may be hidden, so it cannot be sent again. */
  readonly isMasked?: true | undefined;
  /** In the preview of a dead letter: the topic that it came from. */
  readonly origin?: string | undefined;
}

export interface Replayed {
  readonly sent: readonly { readonly topic: string; readonly count: number }[];
  readonly failedCount: number;
  /** The first ones. */
  readonly failures: readonly { partition: number; offset: number; reason: string }[];
}

/** One line of the response. */
export interface Progress {
  /** Of a page, all that are known so far. Live and in exports, the new ones. */
  readonly messages: readonly Message[];
  readonly scannedCount: number;
  /** The number of offsets in the range. */
  readonly totalCount: number;
  readonly warning?: string | undefined;
  /** Live: what keeps messages from arriving at the moment. They come later. */
  readonly delay?: string | undefined;
  /** All that a replay has done so far. */
  readonly replayed?: Replayed;
  /** Where the next page begins, by partition. */
  readonly next?: Readonly<Record<string, number>> | undefined;
}

const PREVIEW_LENGTH_MAX = 8192;

/** What a list needs of a message. */
export function previewOf(message: Message, columns: readonly string[] = []): Message {
  return {
    ...message,
    ...fieldsOf(message.value?.text ?? '', columns),
    origin: originOf(message)?.topic,
    key: shortened(message.key),
    value: shortened(message.value),
    headers: [],
  };
}

function shortened(content: Content | null): Content | null {
  if (content === null || content.text.length <= PREVIEW_LENGTH_MAX) return content;
  // A slice alone would keep the whole text in memory.
  return { ...content, text: structuredClone(`${content.text.slice(0, PREVIEW_LENGTH_MAX)}…`) };
}
