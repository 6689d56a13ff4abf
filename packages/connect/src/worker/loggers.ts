/** Loggers whose levels can be changed while the worker runs. A name inherits from its prefixes. */
import type { Report, ReportFields } from '@odradek/world';

export const levels: readonly string[] = [
  'OFF',
  'FATAL',
  'ERROR',
  'WARN',
  'INFO',
  'DEBUG',
  'TRACE',
  'ALL',
];

interface Level {
  readonly level: string;
  readonly last_modified: number | null;
}

const ROOT = 'root';

export class Loggers {
  readonly all = new Map<string, Level>();
  readonly #output: Report;

  constructor(output: Report, level: string) {
    this.#output = output;
    this.all.set(ROOT, { level: level.toUpperCase(), last_modified: null });
  }

  /** Each of its lines has the `context`. */
  named(name: string, context: ReportFields = {}): Report {
    if (!this.all.has(name))
      this.all.set(name, { level: this.#levelOf(name), last_modified: null });
    const at = (level: keyof Report) => (message: string, fields?: ReportFields) => {
      if (levels.indexOf(level.toUpperCase()) <= levels.indexOf(this.#levelOf(name)))
        this.#output[level](message, { ...context, ...fields });
    };
    return { error: at('error'), warn: at('warn'), info: at('info'), debug: at('debug') };
  }

  /** Returns the names of the loggers that have the level now. */
  set(prefix: string, level: string): readonly string[] {
    const below = [...this.all.keys()].filter(
      (name) => prefix === ROOT || name.startsWith(`${prefix}.`),
    );
    const names = [...new Set([prefix, ...below])].sort();
    for (const name of names)
      if (this.all.get(name)?.level !== level)
        this.all.set(name, { level, last_modified: Date.now() });
    return names;
  }

  #levelOf(name: string): string {
    return (
      this.all.get(name)?.level ??
      this.#levelOf(name.includes('.') ? name.slice(0, name.lastIndexOf('.')) : ROOT)
    );
  }
}
