/** Turns the rules of a schema into one function, which is synchronous unless one of them is not. */
import {
  type Rule,
  type RuleAction,
  type RuleContext,
  type RuleDirection,
  RuleError,
  type RuleExecutor,
  type RuleSet,
  type RuleStep,
} from './rule.ts';

export interface RuleExtensions {
  /** By rule type. They take precedence over the built-in ones. */
  readonly executors?: Readonly<Record<string, RuleExecutor>> | undefined;
  /** By the name in `onSuccess` or `onFailure`, such as `DLQ`. */
  readonly actions?: Readonly<Record<string, RuleAction>> | undefined;
}

/** `undefined` if no rule applies. The returned step throws a `RuleError`. */
export async function compileRules(
  ruleSet: RuleSet | undefined,
  context: RuleContext,
  extensions: RuleExtensions = {},
): Promise<RuleStep | undefined> {
  if (!ruleSet || !['ALL', 'CLIENT'].includes(ruleSet.enableAt ?? 'ALL')) return undefined;
  const { direction } = context;
  const isMigration = direction === 'UPGRADE' || direction === 'DOWNGRADE';
  const applies = ({ mode, disabled }: Rule): boolean =>
    disabled !== true && (mode === direction || mode === (isMigration ? 'UPDOWN' : 'WRITEREAD'));
  // Ignoring one could write in the clear what must be encrypted.
  const encoding = ruleSet.encodingRules?.find(applies);
  if (encoding !== undefined) throw new RuleError(encoding, 'encoding rules are not supported');
  const rules = (isMigration ? ruleSet.migrationRules : ruleSet.domainRules)?.filter(applies) ?? [];
  if (isReverse(direction)) rules.reverse();
  const steps = await Promise.all(
    rules.map(async (rule) =>
      withActions(rule, await prepare(rule, context, extensions), direction, extensions),
    ),
  );
  return steps.length === 0 ? undefined : inSequence(steps);
}

/** Feeds the result of each step to the next, and waits only where a step returns a promise. */
export function inSequence(candidates: readonly (RuleStep | undefined)[]): RuleStep {
  const steps = candidates.filter((step) => step !== undefined);
  return (first) => {
    let value = first;
    for (const step of steps) value = value instanceof Promise ? value.then(step) : step(value);
    return value;
  };
}

/** A rule that cannot be prepared fails for each value, so that `onFailure` decides. */
async function prepare(
  rule: Rule,
  context: RuleContext,
  { executors }: RuleExtensions,
): Promise<RuleStep> {
  try {
    return (own(executors, rule.type) ?? (await builtInExecutor(rule.type)))(rule, context);
  } catch (error) {
    return () => {
      throw error;
    };
  }
}

async function builtInExecutor(type: string): Promise<RuleExecutor> {
  switch (type.toUpperCase()) {
    case 'CEL':
      return (await import('./cel.ts')).cel;
    case 'CEL_FIELD':
      return (await import('./cel.ts')).celField;
    case 'JSONATA':
      return (await import('./jsonata.ts')).jsonataExecutor;
    default:
      throw new Error(`there is no executor for the type ${type}; pass one in "executors"`);
  }
}

function withActions(
  rule: Rule,
  step: RuleStep,
  direction: RuleDirection,
  { actions }: RuleExtensions,
): RuleStep {
  const [onSuccess, onFailure] = [rule.onSuccess || 'NONE', rule.onFailure || 'ERROR'].map(
    (names) =>
      names
        .split(',')
        .at(isReverse(direction) ? -1 : 0)
        ?.trim(),
  );
  const act = (name = '', value: unknown, reason?: string): unknown => {
    if (name === 'NONE') return value;
    const action = own(actions, name);
    if (action !== undefined) return runAction(action, rule, value, reason);
    const note = name === 'ERROR' ? '' : ` (its action ${name} is not among "actions")`;
    throw new RuleError(rule, `${reason ?? 'it applies to this value'}${note}`);
  };
  const settle = (value: unknown, result: unknown): unknown => {
    if (rule.kind === 'CONDITION') {
      if (result === true) return act(onSuccess, value);
      return act(onFailure, value, rule.doc || `${rule.expr ?? 'the condition'} is not true`);
    }
    return result === undefined || result === null
      ? act(onFailure, value, 'it returned nothing')
      : act(onSuccess, result);
  };
  return (value) => {
    let result: unknown;
    try {
      result = step(value);
    } catch (error) {
      return act(onFailure, value, reasonOf(error));
    }
    if (!(result instanceof Promise)) return settle(value, result);
    return result.then(
      (awaited) => settle(value, awaited),
      (error) => act(onFailure, value, reasonOf(error)),
    );
  };
}

async function runAction(
  action: RuleAction,
  rule: Rule,
  value: unknown,
  reason?: string,
): Promise<unknown> {
  const error = reason === undefined ? undefined : new RuleError(rule, reason);
  await action(rule, value, error);
  if (error !== undefined) throw error;
  return value;
}

function isReverse(direction: RuleDirection): boolean {
  return direction === 'READ' || direction === 'DOWNGRADE';
}

function own<Value>(table: Readonly<Record<string, Value>> = {}, name: string): Value | undefined {
  return Object.hasOwn(table, name) ? table[name] : undefined;
}

/** JSONata throws plain objects. */
function reasonOf(error: unknown): string {
  return String(
    typeof error === 'object' && error !== null && 'message' in error ? error.message : error,
  );
}
