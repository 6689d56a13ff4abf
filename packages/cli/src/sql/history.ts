/** The statements that were typed into the shell, one in each line of a file. */
import { appendFileSync, mkdirSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { tokensOf } from '@odradek/sql';
import { readTextIfThere } from '@odradek/world/node';

export const ENTRIES_MAX = 1000;

export class History {
  /** The latest is the first. */
  readonly entries: string[] = [];
  #file: string | undefined;
  readonly #warn: (message: string) => void;

  /** If the file cannot be used, it warns once, and goes on without. */
  constructor(file: string, warn: (message: string) => void) {
    this.#file = file;
    this.#warn = warn;
    this.#use(() => {
      const lines = readTextIfThere(file)?.split(/\r?\n/).filter(Boolean) ?? [];
      const kept = lines.slice(-ENTRIES_MAX);
      this.entries.push(...kept.toReversed());
      if (lines.length > 2 * ENTRIES_MAX) writeFileSync(file, `${kept.join('\n')}\n`);
    });
  }

  add(text: string): void {
    const entry = text.includes('\n') ? joined(text) : text.trim();
    // A line end within quotes cannot be edited on one line.
    if (entry === this.entries[0] || entry.includes('\n')) return;
    this.entries.unshift(entry);
    this.entries.splice(ENTRIES_MAX);
    this.#use((file) => {
      mkdirSync(dirname(file), { recursive: true });
      // Statements may contain personal data.
      appendFileSync(file, `${entry}\n`, { mode: 0o600 });
    });
  }

  #use(task: (file: string) => void): void {
    try {
      if (this.#file !== undefined) task(this.#file);
    } catch (error) {
      this.#file = undefined;
      this.#warn(`the history is not saved: ${error instanceof Error ? error.message : error}`);
    }
  }
}

/** Without comments, which would swallow the lines after them. */
function joined(text: string): string {
  return tokensOf(text)
    .map(
      (token, index, all) =>
        (token.start > (all[index - 1]?.end ?? Infinity) ? ' ' : '') + token.text,
    )
    .join('');
}
