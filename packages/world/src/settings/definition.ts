/**
 * The definition of a setting, as in Kafka's `ConfigDef`: type, default, importance, valid values,
 * documentation, and whether the setting can change while the node runs.
 *
 * `values.ts` parses the texts, and `index.ts` has the short form for services and plugins.
 * Spec: KIP-226 (dynamic broker configuration), Kafka's documentation of its configuration.
 */
import type { Validator } from './validators.ts';

export type ConfigType =
  'BOOLEAN' | 'STRING' | 'INT' | 'SHORT' | 'LONG' | 'DOUBLE' | 'LIST' | 'CLASS' | 'PASSWORD';

type Importance = 'HIGH' | 'MEDIUM' | 'LOW';

/** Whether a value can change while the node runs, for one broker or for all at once. */
type UpdateMode = 'read-only' | 'per-broker' | 'cluster-wide';

export type ConfigValue = boolean | number | string | readonly string[] | null;

/** The default of settings that must be set. */
export const required: unique symbol = Symbol('required');

/**
 * Stands for Java's largest long. Numbers are exact up to 2^53 only, so larger values are replaced by
 * this limit, which no time or size reaches; their text is kept (`values.ts`).
 */
export const longMax: number = Number.MAX_SAFE_INTEGER;
export const INT_MAX = 2147483647;

export interface Definition<Value extends ConfigValue = ConfigValue> {
  readonly type: ConfigType;
  readonly default: Value | typeof required;
  readonly importance: Importance;
  readonly valid: Validator | undefined;
  readonly update: UpdateMode;
  /** Only shown to clients if it was set: settings for tests and future features. */
  readonly internal: boolean;
  readonly documentation: string;
  /** The reason why the setting is accepted but has no effect here. */
  readonly noEffect: string | undefined;
}

export type Definitions = Readonly<Record<string, Definition>>;

/** The TypeScript type of a setting's value. */
export type ValueOf<Def> = Def extends Definition<infer Value> ? Value : never;

interface DefinitionOptions {
  readonly valid?: Validator;
  readonly update?: UpdateMode;
  readonly internal?: true;
  readonly documentation: string;
  readonly noEffect?: string;
}

export function define<Value extends ConfigValue>(
  type: ConfigType,
  fallback: Value | typeof required,
  importance: Importance,
  options: DefinitionOptions,
): Definition<Value> {
  return {
    type,
    default: fallback,
    importance,
    valid: options.valid,
    update: options.update ?? 'read-only',
    internal: options.internal ?? false,
    documentation: options.documentation,
    noEffect: options.noEffect,
  };
}

/** If the default is null, the type includes null. */
interface Maker<Value extends ConfigValue> {
  (
    fallback: Value | typeof required,
    importance: Importance,
    options: DefinitionOptions,
  ): Definition<Value>;
  (fallback: null, importance: Importance, options: DefinitionOptions): Definition<Value | null>;
}

function maker<Value extends ConfigValue>(type: ConfigType): Maker<Value> {
  function make(
    fallback: Value | typeof required,
    importance: Importance,
    options: DefinitionOptions,
  ): Definition<Value>;
  function make(
    fallback: null,
    importance: Importance,
    options: DefinitionOptions,
  ): Definition<Value | null>;
  function make(
    fallback: Value | null | typeof required,
    importance: Importance,
    options: DefinitionOptions,
  ): Definition<Value> | Definition<Value | null> {
    return define<Value | null>(type, fallback, importance, options);
  }
  return make;
}

export const boolean: Maker<boolean> = maker('BOOLEAN');
export const string: Maker<string> = maker('STRING');
export const int: Maker<number> = maker('INT');
export const short: Maker<number> = maker('SHORT');
export const long: Maker<number> = maker('LONG');
export const double: Maker<number> = maker('DOUBLE');
export const list: Maker<readonly string[]> = maker('LIST');
/** The name of a Java class. */
export const className: Maker<string> = maker('CLASS');
/** A secret, which is never shown. Settings of unknown type are treated as secrets, too. */
export const password: Maker<string> = maker('PASSWORD');
