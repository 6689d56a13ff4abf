/** Parses a regular expression of ECMAScript, with the flags and anchors that Java and RE2 add. */
import { type Budget, LimitError } from '../../model/limits.ts';
import { CharacterSet } from './characters.ts';

export type Term =
  | { readonly type: 'character'; readonly set: CharacterSet }
  | { readonly type: 'anchor'; readonly holds: Anchor }
  | { readonly type: 'sequence' | 'choice'; readonly terms: readonly Term[] }
  /** `names`: its number, and its name if it has one. */
  | { readonly type: 'group'; readonly term: Term; readonly names: readonly string[] }
  | { readonly type: 'backreference'; readonly name: string }
  | {
      readonly type: 'repeat';
      readonly term: Term;
      readonly min: number;
      readonly max: number;
      readonly isLazy: boolean;
    }
  | {
      readonly type: 'look';
      readonly term: Term;
      readonly isBehind: boolean;
      readonly isNegated: boolean;
    };

export type Anchor = (text: string, at: number) => boolean;

export const atStart: Anchor = (_text, at) => at === 0;
const atEnd: Anchor = (text, at) => at === text.length;
const atBoundary: Anchor = (text, at) => isWord(text[at - 1]) !== isWord(text[at]);

const anchors = new Map<string, Anchor>([
  ['^', atStart],
  ['$', atEnd],
  ['\\A', atStart],
  ['\\z', atEnd],
  ['\\Z', atEnd],
  ['\\b', atBoundary],
  ['\\B', (text, at) => !atBoundary(text, at)],
]);
const lineAnchors = new Map<string, Anchor>([
  ['^', (text, at) => at === 0 || text[at - 1] === '\n'],
  ['$', (text, at) => at === text.length || text[at] === '\n'],
]);

const token = new RegExp(
  [
    /\[(?:\[:\^?[a-z]{1,9}:\]|\\[^]|[^\]\\])*\]?/,
    /\\Q[^]*?(?:\\E|$)|\\[1-9]\d?|\\k<[^>]{1,99}>/,
    /\\[pPux]\{[^}]{0,99}\}|\\[pPc][a-zA-Z]|\\x[\da-fA-F]{2}|\\0[0-7]{0,2}/,
    /\\u[dD][89abAB][\da-fA-F]{2}\\u[dD][c-fC-F][\da-fA-F]{2}|\\u[\da-fA-F]{4}|\\[^]/,
    /\(\?(?:<?[=!]|P?<[^>]{1,99}>|[ims]*(?:-[ims]+)?[:)])/,
    /(?:[*+?]|\{\d+(?:,\d*)?\})\??/,
    /[^]/,
  ]
    .map(({ source }) => source)
    .join('|'),
  'gu',
);
const quantifier = /^(?:[*+?]|\{(\d+)(,?)(\d*)\})\??$/;
const NESTING_MAX = 100;

/** The patterns of a schema share their `sets`. Throws a `LimitError`. */
export function parsePattern(
  source: string,
  sets: Map<string, CharacterSet>,
  budget: Budget,
): Term {
  budget.spend(source.length / 4);
  return new Parser(source.match(token) ?? [], sets, budget).whole();
}

class Parser {
  readonly #tokens: readonly string[];
  readonly #sets: Map<string, CharacterSet>;
  readonly #budget: Budget;
  #index = 0;
  #flags = '';
  #groupCount = 0;

  constructor(tokens: readonly string[], sets: Map<string, CharacterSet>, budget: Budget) {
    this.#tokens = tokens;
    this.#sets = sets;
    this.#budget = budget;
  }

  whole(): Term {
    const term = this.#choice(0);
    if (this.#index < this.#tokens.length) throw new LimitError('a ) closes no group');
    return term;
  }

  #choice(depth: number): Term {
    if (depth > NESTING_MAX) throw new LimitError(`it has more than ${NESTING_MAX} nested groups`);
    const choices: Term[] = [];
    let terms: Term[] = [];
    for (let text = this.#peek(); text !== undefined && text !== ')'; text = this.#peek()) {
      this.#index++;
      if (text === '|') {
        choices.push({ type: 'sequence', terms });
        terms = [];
      } else terms.push(this.#repeated(this.#atom(text, depth)));
    }
    const last: Term = { type: 'sequence', terms };
    return choices.length === 0 ? last : { type: 'choice', terms: [...choices, last] };
  }

  #repeated(term: Term): Term {
    const match = quantifier.exec(this.#peek() ?? '');
    if (match === null) return term;
    this.#index++;
    const [text, least, comma, most] = match;
    const min = Number(least ?? text[0] === '+');
    const max = text[0] === '?' ? 1 : Number(comma === '' ? least : most || Infinity);
    if (max < min) throw new LimitError(`the counts in ${text} are out of order`);
    return { type: 'repeat', term, min, max, isLazy: text.length > 1 && text.endsWith('?') };
  }

  #atom(text: string, depth: number): Term {
    if (text.startsWith('(')) return this.#group(text, depth);
    if (quantifier.test(text)) throw new LimitError(`${text} has nothing to repeat`);
    if (/^\\[1-9k]/.test(text))
      return { type: 'backreference', name: text.replace(/^\\(?:k<)?|>$/g, '') };
    const holds =
      (this.#flags.includes('m') ? lineAnchors.get(text) : undefined) ?? anchors.get(text);
    if (holds !== undefined) return { type: 'anchor', holds };
    if (text === '.') return this.#character(this.#flags.includes('s') ? '[^]' : '[^\\n]');
    if (!text.startsWith('\\Q')) return this.#character(text);
    const quoted = [...text.slice(2).replace(/\\E$/, '')];
    return {
      type: 'sequence',
      terms: quoted.map((each) => this.#character(each.replace(/[\\[]/, '\\$&'))),
    };
  }

  #group(opening: string, depth: number): Term {
    const outer = this.#flags;
    const [, on = '', off = '', end] = /^\(\?([ims]*)-?([ims]*)([:)])$/.exec(opening) ?? [];
    this.#flags = [...new Set(outer + on)].filter((flag) => !off.includes(flag)).join('');
    if (end === ')') return { type: 'sequence', terms: [] };
    const [capturing, name] = /^\((?:\?P?<([^=!][^>]*)>)?$/.exec(opening) ?? [];
    const names = capturing === undefined ? [] : [`${++this.#groupCount}`, ...(name ? [name] : [])];
    const term = this.#choice(depth + 1);
    if (this.#tokens[this.#index++] !== ')') throw new LimitError('a group is not closed');
    this.#flags = outer;
    if (names.length > 0) return { type: 'group', term, names };
    if (!/[=!]$/.test(opening)) return term;
    return {
      type: 'look',
      term,
      isBehind: opening.includes('<'),
      isNegated: opening.endsWith('!'),
    };
  }

  #character(source: string): Term {
    const ignoresCase = this.#flags.includes('i');
    const key = `${ignoresCase} ${source}`;
    const set = this.#sets.get(key) ?? new CharacterSet(source, { ignoresCase }, this.#budget);
    this.#sets.set(key, set);
    return { type: 'character', set };
  }

  #peek(): string | undefined {
    return this.#tokens[this.#index];
  }
}

function isWord(character = ''): boolean {
  return /\w/.test(character);
}
