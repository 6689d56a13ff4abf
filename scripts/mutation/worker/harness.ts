/**
 * Stands in for `node:test`, whose runner can neither run one test again nor stop at a failure. It
 * has what the tests of the areas use; a test that needs more fails without a mutant.
 */
import type { MockTracker } from 'node:test';

type Body = (context: Context) => unknown;
/** Options, which are ignored, may precede the body. Their time limits would depend on load. */
type Arguments = [body: Body] | [options: object, body: Body];

interface Context {
  readonly name: string;
  readonly signal: AbortSignal;
  readonly mock: MockTracker;
  after(hook: Body): void;
  diagnostic(): void;
  test(name: string, ...rest: Arguments): Promise<void>;
}

interface Scope {
  readonly name: string;
  readonly before: Body[];
  readonly after: Body[];
}

interface Declared {
  readonly name: string;
  readonly body: Body;
  /** The suites around it, from the outside. */
  readonly suites: readonly Scope[];
}

let scopes: [file: Scope, ...suites: Scope[]] = [newScope('')];
let declared: Declared[] = [];

export function test(name: string, ...rest: Arguments): void {
  const suites = scopes.slice(1);
  const path = [...suites.map((each) => each.name), name];
  declared.push({ name: path.join(' > '), body: bodyOf(rest), suites });
}

export function suite(name: string, declare: () => unknown): void {
  scopes.push(newScope(name));
  if (declare() instanceof Promise) throw new Error(`the suite "${name}" must not be async`);
  scopes.pop();
}

export function before(hook: Body): void {
  scopes.at(-1)?.before.push(hook);
}

export function after(hook: Body): void {
  scopes.at(-1)?.after.push(hook);
}

// oxlint-disable-next-line import/no-default-export -- as `node:test` has one
export default test;
// Only one test runs for each load of a file.
export { after as afterEach, before as beforeEach, suite as describe, test as it };

/** Loads a test file, and runs its test with this index, if any. Answers the names of all. */
export async function runFile(load: () => Promise<unknown>, index?: number): Promise<string[]> {
  const file = newScope('');
  scopes = [file];
  declared = [];
  await runBody(
    '',
    async (context) => {
      context.after(() => runHooks(file.after, context));
      await load();
      const chosen = declared[index ?? -1];
      if (chosen === undefined) return;
      for (const scope of chosen.suites) context.after(() => runHooks(scope.after, context));
      for (const scope of [file, ...chosen.suites]) await runHooks(scope.before, context);
      await runBody(chosen.name, chosen.body);
    },
    'last first',
  );
  return declared.map(({ name }) => name);
}

async function runBody(name: string, body: Body, order?: 'last first'): Promise<void> {
  const hooks: Body[] = [];
  const end = new AbortController();
  let mock: MockTracker | undefined;
  const context: Context = {
    name,
    signal: end.signal,
    get mock() {
      mock ??= process.getBuiltinModule('node:test').mock;
      return mock;
    },
    after: (hook) => void hooks.push(hook),
    diagnostic: () => {},
    test: (inner, ...rest) => runBody(inner, bodyOf(rest)),
  };
  try {
    await body(context);
  } finally {
    await runHooks(order === undefined ? hooks : hooks.toReversed(), context);
    mock?.reset();
    end.abort(null);
  }
}

async function runHooks(hooks: readonly Body[], context: Context): Promise<void> {
  for (const hook of hooks) await hook(context);
}

function bodyOf(rest: Arguments): Body {
  return rest.length === 1 ? rest[0] : rest[1];
}

function newScope(name: string): Scope {
  return { name, before: [], after: [] };
}
