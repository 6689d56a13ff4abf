/** What may be deleted because it is not declared. */
import type { Placed } from './resources.ts';

export const pruneKinds = [
  'topics',
  'configs',
  'users',
  'acls',
  'quotas',
  'schemas',
  'views',
  'connectors',
  'links',
] as const;
type Kind = (typeof pruneKinds)[number];

export interface PruneScope {
  readonly kind: Kind;
  /** A name, in which `*` stands for any text. */
  readonly pattern: string;
}

interface Scope {
  readonly kind: Kind;
  readonly text: string;
  readonly pattern: RegExp;
}

interface Existing<Each> {
  readonly all: readonly Each[];
  /** What the pattern is compared with. */
  nameOf(each: Each): string;
  isDeclared(each: Each): boolean;
  /** The caller deletes no such one, even if it is returned. */
  isKept?(each: Each): boolean;
}

export class Pruning {
  readonly #scopes: readonly Scope[];
  /** As `KIND=NAME`. */
  readonly #spared = new Set<string>();

  constructor(scopes: readonly PruneScope[]) {
    this.#scopes = scopes.map(scopeOf);
  }

  has(kind: Kind): boolean {
    return this.#scopes.some((scope) => scope.kind === kind);
  }

  /** No pattern matches these, since they belong to something else. */
  spare(kind: Kind, names: readonly string[]): void {
    for (const name of names) this.#spared.add(`${kind}=${name}`);
  }

  covers(kind: Kind, name: string): boolean {
    return this.#scopes.some((scope) => scope.kind === kind && scope.pattern.test(name));
  }

  /**
   * What is to be deleted. A pattern that would lose all its matches suggests the wrong files, unless
   * they are also named without `*`.
   */
  undeclared<Each>(
    kind: Kind,
    plan: { refuse(declared: Placed, reason: string): void },
    existing: Existing<Each>,
  ): Each[] {
    const found = new Set<Each>();
    const scopes = this.#scopes.filter((scope) => scope.kind === kind);
    const names = scopes.filter(({ text }) => !text.includes('*'));
    const isSafe = (each: Each): boolean =>
      existing.isKept?.(each) || names.some(({ pattern }) => pattern.test(existing.nameOf(each)));
    const all = existing.all.filter(
      (each) => !this.#spared.has(`${kind}=${existing.nameOf(each)}`),
    );
    for (const { text, pattern } of scopes) {
      const matches = all.filter((each) => pattern.test(existing.nameOf(each)));
      const others = matches.filter((each) => !existing.isDeclared(each));
      const doubtful = others.filter((each) => !isSafe(each));
      const [first] = doubtful;
      if (others.length < matches.length || first === undefined)
        for (const each of others) found.add(each);
      else {
        plan.refuse(
          { place: `--prune ${text}` },
          `this would delete all that it matches now (${doubtful.length}). Check the files and the pattern; if they are right, also name each without *, as in --prune ${kind}=${existing.nameOf(first)}`,
        );
      }
    }
    return [...found];
  }
}

function scopeOf({ kind, pattern: glob }: PruneScope): Scope {
  const source = glob.replace(/[\\^$.+?()[\]{}|]/g, '\\$&').replaceAll('*', '.*');
  return { kind, text: `${kind}=${glob}`, pattern: new RegExp(`^${source}$`, 's') };
}
