/** Hides fields. It runs before filters, so that a search cannot find out what is hidden. */
import { parseJsonExactly } from '@odradek/schemas';
import { HIDDEN, maskedFieldsOf } from '@odradek/sql/masks';
import type { Decoded } from './decoder.ts';

export { HIDDEN };

const hidden: Decoded = { format: 'masked', text: HIDDEN };

export class Mask {
  /** In lower case. */
  readonly #fields: readonly string[];

  /** `undefined` if no rule applies to the topic. */
  static of(topic: string, rules: readonly string[] = []): Mask | undefined {
    const fields = maskedFieldsOf(topic, rules);
    return fields.length === 0 ? undefined : new Mask(fields);
  }

  private constructor(fields: readonly string[]) {
    this.#fields = fields;
  }

  /** `name` is that of a header. Binary data might contain anything, so all of it is hidden. */
  apply(part: Decoded | null, name?: string): Decoded | null {
    if (part === null) return null;
    if (name !== undefined && this.#hides(name)) return hidden;
    if (part.format !== 'text' && part.format !== 'schema') return hidden;
    // JSON can spell a name with escapes.
    if (!this.#isMentioned(part.text) && !part.text.includes('\\u')) return part;
    try {
      const text = JSON.stringify(parseJsonExactly(part.text), (key, value: unknown) =>
        this.#hides(key) || (typeof value === 'string' && this.#isMentioned(value))
          ? HIDDEN
          : value,
      );
      return { ...part, text };
    } catch {
      return hidden;
    }
  }

  #hides(name: string): boolean {
    return this.#fields.includes(name.toLowerCase());
  }

  #isMentioned(text: string): boolean {
    const lower = text.toLowerCase();
    return this.#fields.some((field) => lower.includes(field));
  }
}
