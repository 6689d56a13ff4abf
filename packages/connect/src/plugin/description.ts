/** What every plugin says about itself. */
import type { Settings } from './settings.ts';

export interface Description<Own extends Settings = Settings> {
  /** What configurations call it. For a plugin that does the job of one of Java's, that class. */
  readonly name: string;
  readonly aliases?: readonly string[];
  readonly summary: string;
  readonly settings: Own;
  /**
   * Settings of Java's plugin that this one cannot honour, each with the reason. They are refused,
   * except with a value of `unless`, which asks for what the plugin does anyway. Here and in
   * `otherSettings`, a name may end in `*`.
   */
  readonly unsupported?: Readonly<
    Record<string, string | { readonly reason: string; readonly unless: readonly string[] }>
  >;
  /**
   * Settings that it reads from `properties`, or that are safe to ignore. With this list, even an
   * empty one, an unknown setting that looks like a filter, a mask or security is refused.
   */
  readonly otherSettings?: readonly string[];
  /** It logs in nowhere, so a stray `connection.password` or `database.password` only gets a warning. */
  readonly opensNoConnection?: boolean;
}
