/** A text for DuckDB that was made from a user's statement, and knows the way back to it. */

/** In bytes of UTF-8, as DuckDB counts. */
export interface Span {
  readonly start: number;
  readonly end: number;
}

export interface Edit extends Span {
  readonly text: string;
}

export class Text {
  readonly value: string;
  /** For a byte of this text, the index into the user's statement. */
  readonly originalIndex: (byte: number) => number | undefined;

  private constructor(value: string, originalIndex: Text['originalIndex']) {
    this.value = value;
    this.originalIndex = originalIndex;
  }

  /** The part of a statement between these indexes. */
  static of(statement: string, start = 0, end = statement.length): Text {
    const value = statement.slice(start, end);
    return new Text(value, (byte) =>
      byte >= 0 ? start + Buffer.from(value).toString('utf8', 0, byte).length : undefined,
    );
  }

  /** A text of which the user wrote nothing. */
  static own(value: string): Text {
    return new Text(value, () => undefined);
  }

  /** The same statement in other words. */
  rewritten(value: string): Text {
    return value === this.value ? this : Text.own(value);
  }

  within(before: string, after: string): Text {
    const end = Buffer.byteLength(this.value);
    return this.edited([
      { start: 0, end: 0, text: before },
      { start: end, end, text: after },
    ]);
  }

  /** The edits must not overlap. */
  edited(edits: readonly Edit[]): Text {
    const sorted = edits.toSorted((a, b) => a.start - b.start);
    const bytes = Buffer.from(this.value);
    const parts = sorted.map(
      ({ start, text }, index) => bytes.toString('utf8', sorted[index - 1]?.end ?? 0, start) + text,
    );
    return new Text(parts.join('') + bytes.toString('utf8', sorted.at(-1)?.end ?? 0), (byte) => {
      let before = byte;
      for (const { start, end, text } of sorted) {
        if (before < start) break;
        const size = Buffer.byteLength(text);
        if (before < start + size) return this.originalIndex(start);
        before += end - start - size;
      }
      return this.originalIndex(before);
    });
  }
}
