/** What every plugin says about itself. */
import type { Settings } from './settings.ts';

export interface Description<Own extends Settings = Settings> {
  /** What configurations call it. For a plugin that does the job of one of Java's, that class. */
  readonly name: string;
  readonly aliases?: readonly string[];
  readonly summary: string;
  readonly settings: Own;
  /** Settings of Java's plugin that this one cannot honour, each with the reason. They are refused. */
  readonly unsupported?: Readonly<Record<string, string>>;
}
