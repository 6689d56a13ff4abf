/** The rules of a data contract, as Confluent's registry stores them with a schema. */
import type { Codec } from '../model/codec.ts';

export interface RuleSet {
  /** Applied to each value that is written or read. */
  readonly domainRules?: readonly Rule[];
  /** Convert values between this version and the one before it. */
  readonly migrationRules?: readonly Rule[];
  readonly encodingRules?: readonly Rule[];
  /** Clients apply the rules if this is absent, `ALL` or `CLIENT`. */
  readonly enableAt?: string;
}

export type RuleDirection = 'WRITE' | 'READ' | 'UPGRADE' | 'DOWNGRADE';

export interface Rule {
  readonly name: string;
  /** Shown when the rule fails. */
  readonly doc?: string;
  readonly kind: 'CONDITION' | 'TRANSFORM';
  readonly mode: RuleDirection | 'WRITEREAD' | 'UPDOWN';
  /** `CEL`, `CEL_FIELD`, `JSONATA`, or the name of a custom executor. */
  readonly type: string;
  /** Limits `CEL_FIELD` to the fields with one of these tags. */
  readonly tags?: readonly string[];
  readonly params?: Readonly<Record<string, string>>;
  readonly expr?: string;
  /** `NONE`, `ERROR` or a custom action. A rule for two directions may have one for each: `A,B`. */
  readonly onSuccess?: string;
  readonly onFailure?: string;
  readonly disabled?: boolean;
}

export interface RuleContext {
  readonly direction: RuleDirection;
  /** Absent in migrations, whose values are JSON. */
  readonly codec?: Codec | undefined;
  /** The tags in the schema's metadata, by patterns of field names. */
  readonly tags?: Readonly<Record<string, readonly string[]>> | undefined;
  nowMs(): number;
}

/** Returns the new value, or for a condition whether it holds. It may return a promise. */
export type RuleStep = (value: unknown) => unknown;

/** Prepares a rule once for all records. */
export type RuleExecutor = (rule: Rule, context: RuleContext) => RuleStep;

/** After an action for a failure, the error is still thrown. */
export type RuleAction = (rule: Rule, value: unknown, error?: RuleError) => void | Promise<void>;

export class RuleError extends Error {
  readonly rule: Rule;

  constructor(rule: Rule, reason: string) {
    super(`the rule "${rule.name}" failed: ${reason}`);
    this.name = 'RuleError';
    this.rule = rule;
  }
}
