/** `--prune KIND=PATTERN`: what may be deleted because no file declares it. */
import { didYouMean } from '../../command-line/nearest.ts';
import { UsageMistake } from '../../process/failure.ts';
import type { Plan } from './plan.ts';

const kinds = ['topics', 'configs', 'users', 'acls', 'quotas', 'schemas', 'connectors'] as const;
type Kind = (typeof kinds)[number];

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

  /** Throws a `UsageMistake`. */
  constructor(texts: readonly string[]) {
    this.#scopes = texts.map(scopeOf);
  }

  has(kind: Kind): boolean {
    return this.#scopes.some((scope) => scope.kind === kind);
  }

  covers(kind: Kind, name: string): boolean {
    return this.#scopes.some((scope) => scope.kind === kind && scope.pattern.test(name));
  }

  /**
   * What is to be deleted. A pattern that would lose all its matches suggests the wrong files, unless
   * they are also named without `*`.
   */
  undeclared<Each>(kind: Kind, plan: Plan, existing: Existing<Each>): Each[] {
    const found = new Set<Each>();
    const scopes = this.#scopes.filter((scope) => scope.kind === kind);
    const names = scopes.filter(({ text }) => !text.includes('*'));
    const isSafe = (each: Each): boolean =>
      existing.isKept?.(each) || names.some(({ pattern }) => pattern.test(existing.nameOf(each)));
    for (const { text, pattern } of scopes) {
      const matches = existing.all.filter((each) => pattern.test(existing.nameOf(each)));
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

function scopeOf(text: string): Scope {
  const [, word = text, glob = ''] = /^(.*?)=(.*)$/s.exec(text) ?? [];
  const kind = kinds.find((each) => each === word);
  if (kind === undefined || glob === '') {
    const meant = kind === undefined ? didYouMean(word, kinds) : '';
    throw new UsageMistake(
      `--prune ${text}: must be KIND=PATTERN, such as 'topics=shop-*', for ${kinds.join(', ')}${meant}`,
      'odradek apply --help',
    );
  }
  const source = glob.replace(/[\\^$.+?()[\]{}|]/g, '\\$&').replaceAll('*', '.*');
  return { kind, text, pattern: new RegExp(`^${source}$`, 's') };
}
