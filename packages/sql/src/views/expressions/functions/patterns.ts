/** `LIKE` and regular expressions. */
import {
  constantAt,
  type Functions,
  named,
  type Overload,
  prepared,
  type Site,
  strict,
} from '../definition.ts';
import { fail, refusal, unsupported } from '../errors.ts';
import { lowerOf } from '../text/letter-case.ts';
import { likeMatcher } from '../text/like.ts';
import { type Match, type PatternOptions, RegularExpression } from '../text/regular-expression.ts';
import { bytesOf, textOf } from '../text/utf8.ts';
import { checkSize } from './text.ts';

const same = (text: string) => text;

export const patternFunctions: Functions = {
  ...named('~~ like_escape', like(same, { wanted: true })),
  ...named('!~~ not_like_escape', like(same, { wanted: false })),
  ...named('~~* ilike_escape', like(lowerOf, { wanted: true })),
  ...named('!~~* not_ilike_escape', like(lowerOf, { wanted: false })),
  regexp_matches: matching('part'),
  regexp_full_match: matching('whole'),
  regexp_extract: strict('text text integer|text? text?', (site) => {
    const third = constantAt(site, 2);
    if (third === null) throw refusal('regexp_extract with a group that is null');
    const expression = expressionAt(site, typeof third === 'string' ? 2 : 3, 'part');
    const group = typeof third === 'number' ? third : 0;
    return (text: string, pattern: string) =>
      bytesOf(expression(pattern).searchIn(textOf(text))(0)?.groups[group] ?? '');
  }),
  regexp_extract_all: strict('text text integer? text?', (site) => {
    const expression = expressionAt(site, 3, 'part');
    return (text: string, pattern: string, group = 0) => {
      if (group < 0) return [];
      return matchesIn(textOf(text), expression(pattern)).map(({ groups }) => {
        if (group >= groups.length) fail('The regular expression has no such group.');
        const found = groups[group];
        return typeof found === 'string' ? bytesOf(found) : null;
      });
    };
  }),
  regexp_replace: strict('text text text text?', (site) => {
    const expression = expressionAt(site, 3, 'part');
    const countMax = String(constantAt(site, 3)).includes('g') ? Infinity : 1;
    return (text: string, pattern: string, replacement: string) =>
      bytesOf(replaced(textOf(text), expression(pattern), textOf(replacement), countMax));
  }),
};

function like(fold: (text: string) => string, { wanted }: { wanted: boolean }): Overload {
  return strict('text text text?', (site) => {
    const escape = String(constantAt(site, 2) ?? '');
    if (escape.length > 1 || (fold !== same && /[a-z]/i.test(escape)))
      throw refusal(`The escape ${textOf(escape)}`, 'Use one character, such as a backslash.');
    const matcher = prepared(site, 1, (pattern) => likeMatcher(fold(bytesOf(pattern)), escape));
    return (text: string, pattern: string) => matcher(pattern)(fold(text)) === wanted;
  });
}

function matching(extent: PatternOptions['extent']): Overload {
  return strict('text text text?', (site) => {
    const expression = expressionAt(site, 2, extent);
    return (text: string, pattern: string) => expression(pattern).test(textOf(text));
  });
}

function expressionAt(site: Site, optionsIndex: number, extent: PatternOptions['extent']) {
  const letters = String(constantAt(site, optionsIndex) ?? '');
  const [unknown] = /[^cilmnpsg ]/.exec(letters) ?? [];
  if (unknown !== undefined) throw refusal(`The option ${unknown} of ${site.name}`);
  const options: PatternOptions = {
    ignoresCase: /i[^c]*$/.test(letters),
    dot: /s[^mnp]*$/.test(letters) ? 'all' : 'line',
    extent,
  };
  const isLiteral = letters.includes('l');
  return prepared(site, 1, (pattern) => {
    const source = isLiteral ? pattern.replaceAll(/[!-/:-@[-`{-~]/g, '\\$&') : pattern;
    return new RegularExpression(source, options);
  });
}

function matchesIn(text: string, expression: RegularExpression, countMax = Infinity): Match[] {
  const search = expression.searchIn(text);
  const matches: Match[] = [];
  for (let from = 0; matches.length < countMax;) {
    const match = search(from);
    if (match === undefined) break;
    matches.push(match);
    const step = (text.codePointAt(match.end) ?? 0) > 0xffff ? 2 : 1;
    from = match.end + (match.end === match.start ? step : 0);
  }
  return matches;
}

function replaced(text: string, expression: RegularExpression, template: string, countMax: number) {
  for (const [, escaped = ''] of template.matchAll(/\\(.?)/gs))
    if (escaped !== '\\' && !(/\d/.test(escaped) && Number(escaped) <= expression.groupCount))
      unsupported('regexp_replace with a backslash that refers to no group');
  let [result, position, lastEnd] = ['', 0, -1];
  for (const { start, end, groups } of matchesIn(text, expression, countMax)) {
    // RE2 does not replace an empty match right after another match.
    if (end === lastEnd) continue;
    result += text.slice(position, start);
    result += template.replaceAll(/\\(.)/g, (_, escaped: string) =>
      escaped === '\\' ? escaped : (groups[Number(escaped)] ?? ''),
    );
    checkSize(result.length);
    position = lastEnd = end;
  }
  return result + text.slice(position);
}
