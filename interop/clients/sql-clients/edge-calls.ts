/** Calls that no signature leads to: with `FILTER`, with nested values, and with random patterns. */
import * as fc from 'fast-check';

const pairs = `FROM (VALUES (1, 2), (2, 2), (4, 7), (5, NULL), ('NaN'::float8, 9)) pairs(x, y)`;
const time = "'2026-03-29 01:30:05.678912'";

/** They must have PostgreSQL's answer. */
export const answeredCalls: readonly string[] = [
  ...['corr', 'regr_slope'].flatMap((name) => [
    ...['x < 3', 'x < 9', 'false'].map(
      (condition) => `(SELECT ${name}(x, y) FILTER (WHERE ${condition}) ${pairs})`,
    ),
    `(SELECT array_agg(r ORDER BY x) FROM (SELECT x, ${name}(x, y) FILTER (WHERE x < 9) OVER (ORDER BY x) AS r ${pairs}) running)`,
  ]),
  `to_json(ARRAY[${time}::timestamp, NULL])`,
  `array_to_json(ARRAY[${time}::timestamptz, '2026-07-01 10:00'])`,
  `(SELECT row_to_json(r) FROM (SELECT to_json(${time}::timestamp) AS "timestamp", 'NaN' AS a, 1.5::float8 AS b) r)`,
  "to_json('ab'::bytea)",
  `json_build_object('a', 1, 'at', ${time}::timestamptz, 'b', NULL)->>'at'`,
  'cardinality(ARRAY[1, 2, NULL])',
  String.raw`regexp_replace('a@b@c', '(.*)@(.*)', '\2 \1 \& \3 \0')`,
  String.raw`regexp_replace(' a b ', '^\s+|\s+$', '', 'g')`,
  String.raw`regexp_replace('https://www.a.cz/b', '^https?://(?:www\.)?', '')`,
  "regexp_replace('<a><b>', '<.*?>', 'X')",
  "regexp_replace('abc', 'ab|a', 'X')",
  String.raw`regexp_replace(E'ab\nc', '(?m)^.[^x]*', 'X', 'g')`,
  String.raw`regexp_split_to_array('a, b;c', '(,|;)\s*')`,
  "(SELECT regexp_replace('abbc', p, 'X') FROM (VALUES ('b+')) patterns(p))",
];

/** DuckDB has another answer for each, so they must fail. */
export const refusedCalls: readonly string[] = [
  `(SELECT regr_slope(x, y) ${pairs})`,
  `(SELECT to_json(r) FROM (SELECT ${time}::timestamp AS a) r)`,
  `(SELECT row_to_json(r) FROM (SELECT ARRAY[${time}::timestamptz] AS a) r)`,
  "to_json(ARRAY['1 month'::interval])",
  "to_json(ARRAY['NaN'::float8])",
  'row_to_json(ROW(1, 2))',
  'cardinality(ARRAY[[1, 2], [3, 4]])',
  '(SELECT count(*) FROM unnest(ARRAY[[1, 2], [3, 4]]))',
  "array_to_string(ARRAY[ARRAY[1, 2], ARRAY[3, 4]], ',')",
  String.raw`regexp_replace('a b', '\bb', 'X')`,
  String.raw`regexp_replace('a1', '[a-z]|\w+', 'X')`,
  "regexp_replace('aab', 'a*(ab)?', 'X')",
  "regexp_replace('abbb', 'a+?b+', 'X')",
  String.raw`regexp_replace('abcd', '(a|ab)(c|bcd)(d*)$', '\1')`,
  "regexp_replace('abc', 'b*', 'X', 'g')",
  "regexp_split_to_array('xaby', 'a|.b')",
  "(SELECT regexp_replace('ab', p, 'X') FROM (VALUES ('a|ab')) patterns(p))",
];

/** For each of `count` random patterns, its calls. */
export async function patternCalls(count: number): Promise<string[][]> {
  const character = fc.constantFrom(...String.raw`a a a b b c . [ab] [^a] \s \w \W`.split(' '));
  const quantifier = fc.oneof(
    { arbitrary: fc.constantFrom('', '', '', '', '*', '+', '?', '{2}', '{1,2}'), weight: 25 },
    { arbitrary: fc.constantFrom('*?', '+?', '??'), weight: 1 },
  );
  const optionsOf = (depth: number): fc.Arbitrary<string> => {
    const group = () =>
      fc
        .tuple(fc.constantFrom('(', '(', '(?:'), optionsOf(depth - 1), fc.constant(')'))
        .map(joined);
    const atom = depth === 0 ? character : fc.oneof(character, character, group());
    const piece = fc.tuple(atom, quantifier).map(joined);
    const anchor = fc.constantFrom('^', '$');
    const part = fc.oneof({ arbitrary: piece, weight: 10 }, { arbitrary: anchor, weight: 1 });
    const sequence = fc.array(part, { minLength: 1, maxLength: 3 }).map(joined);
    return fc.array(sequence, { minLength: 1, maxLength: 2 }).map((all) => all.join('|'));
  };
  const pattern = fc.tuple(fc.constantFrom('', '', '', '(?i)', '(?m)'), optionsOf(2)).map(joined);
  const text = fc.string({ unit: fc.constantFrom(...'aaabbbcA \n\v'), maxLength: 8, size: 'max' });
  const cases = fc.tuple(pattern, fc.array(text, { minLength: 12, maxLength: 12 }));
  return (await fc.sample(cases, { seed: 1, numRuns: count })).map(([each, texts]) => {
    const from = `FROM (VALUES ${texts.map((own, at) => `(${at}, '${own}')`).join()}) texts(place, t)`;
    return [
      `regexp_replace(t, '${each}', '<\\&>')`,
      `regexp_replace(t, '${each}', '<\\1|\\2>')`,
      `regexp_replace(t, '${each}', 'X', 'g')`,
      `regexp_replace(t, '${each}', '', 'g')`,
      `array_to_string(regexp_split_to_array(t, '${each}'), '|')`,
    ].map((call) => `(SELECT string_agg(${call}, '/' ORDER BY place) ${from})`);
  });
}

function joined(parts: readonly string[]): string {
  return parts.join('');
}
