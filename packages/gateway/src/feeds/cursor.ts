/**
 * Where a reader is in its topics. All of it is in the text that the reader keeps, so any gateway can go on from it:
 * `orders~Ab3x~1z.0.7,payments~Qr9-~k`, with the start of each topic's id, and offsets in base 36.
 * After a takeover by another site, the term follows: `orders~Ab3x~1z.0.7~2`.
 */
import { HttpError } from '@odradek/rest';
import { codes } from '../base/errors.ts';

export interface TopicPosition {
  readonly topic: string;
  /** Tells a topic from an earlier one of the same name. */
  readonly mark: string;
  /** Of the site that was read. In a later one, the same offsets may have other records. */
  readonly term: number;
  /** The next offset to read, by partition. */
  readonly offsets: readonly number[];
}

export type Cursor = readonly TopicPosition[];

const RADIX = 36;
const MARK_LENGTH = 6;
const form = /^([\w.-]+)~([\w-]*)~([\da-z]{1,10}(?:\.[\da-z]{1,10})*)(?:~(\d{1,4}))?$/;

export function markOf(topicId: string): string {
  return topicId.slice(0, MARK_LENGTH);
}

export function cursorText(cursor: Cursor): string {
  return cursor
    .map(({ topic, mark, term, offsets }) => {
      const text = `${topic}~${mark}~${offsets.map((offset) => offset.toString(RADIX)).join('.')}`;
      return term === 0 ? text : `${text}~${term}`;
    })
    .join(',');
}

export function parseCursor(text: string): Cursor {
  return text.split(',').map((part) => {
    const [, topic, mark = '', offsets = '', term = '0'] = form.exec(part) ?? [];
    if (topic === undefined)
      throw new HttpError(codes.badRequest, 'The cursor is not one that a gateway has returned.');
    return {
      topic,
      mark,
      term: Number(term),
      offsets: offsets.split('.').map((each) => Number.parseInt(each, RADIX)),
    };
  });
}
