/** Arrays and rows, where DuckDB takes null for a value or for an empty list. */
import { textTemplate } from './casts.ts';
import { widened } from './numbers.ts';
import { binary, type Context, forNames, type Rule, type Rules, refusal } from './rule.ts';
import { type Node, operandsOf, withOperands } from './tree.ts';

const comparisons: Readonly<Record<string, string>> = {
  COMPARE_EQUAL: '=',
  COMPARE_NOTEQUAL: '<>',
  COMPARE_LESSTHAN: '<',
  COMPARE_LESSTHANOREQUALTO: '<=',
  COMPARE_GREATERTHAN: '>',
  COMPARE_GREATERTHANOREQUALTO: '>=',
};

export const collectionRules: Rules = {
  '||': binary(concatenation),
  '@>': binary((_node, a, b, context) => containment(a, b, context)),
  '<@': binary((_node, a, b, context) => containment(b, a, context)),
  '&&': binary((_node, a, b, { sql }) =>
    sql('list_has_any(list_filter(a1, lambda "the item": "the item" IS NOT NULL), a2)', a, b),
  ),
  // DuckDB counts a negative index from the end.
  ...forNames('ARRAY_EXTRACT ARRAY_SLICE', (node, { typeOf, sql }) => {
    const [list, ...indexes] = node.children ?? [];
    const isPlain = ({ literal, function_name: name }: Node) =>
      name === 'list_value' || (literal !== undefined && !literal.text?.startsWith('-'));
    if (!list || indexes.every(isPlain) || typeOf(list)?.kind !== 'list') return undefined;
    const template =
      node.type === 'ARRAY_SLICE' ? 'CASE WHEN a1 < 0 THEN 0 ELSE a1 END' : 'greatest(a1, 0)';
    const bounds = indexes.map((each) => (isPlain(each) ? each : sql(`${template}::BIGINT`, each)));
    return { ...node, children: [list, ...bounds] };
  }),
  // The parser writes `ANY(list)` as a subquery of `unnest`, which has no words of the user.
  unnest(node, { wordsOf, sql }) {
    const [list] = operandsOf(node);
    const written = list?.child ?? list;
    const isNeverNull =
      written?.literal?.kind === 'STRING' ||
      written?.type === 'ARRAY_CONSTRUCTOR' ||
      written?.function_name === 'list_value';
    if (!list || wordsOf(node) !== '' || isNeverNull) return undefined;
    return withOperands(node, sql('coalesce(a1, [NULL])', list));
  },
  COMPARISON(node, context) {
    const { left, right } = node;
    if (!left || !right) return undefined;
    const operator = comparisons[node.type ?? ''];
    if (operator && isRow(left) && isRow(right))
      return rowComparison(operator, left, right, context);
    if (![left, right].every(mayBeNumber)) return undefined;
    const [a = left, b = right] = widened(context, left, right);
    return { ...node, left: a, right: b };
  },
  BETWEEN(node, context) {
    const { input, lower, upper } = node;
    if (!input || !lower || !upper) return undefined;
    if (![input, lower, upper].every(isRow))
      return { ...node, input: widened(context, input, lower, upper)[0] ?? input };
    const bounds = [
      rowComparison('>=', input, lower, context),
      rowComparison('<=', input, upper, context),
    ];
    return context.sql('a1 AND a2', ...bounds);
  },
  ...forNames('COMPARE_IN COMPARE_NOT_IN', (node, context) => {
    const [value, ...choices] = node.children ?? [];
    if (!value || ![value, ...choices].every(isRow)) return undefined;
    const tests = choices.map((choice) => rowComparison('=', value, choice, context));
    const any = tests.map((_, index) => `a${index + 1}`).join(' OR ');
    return context.sql(node.type === 'COMPARE_IN' ? any : `NOT (${any})`, ...tests);
  }),
  OPERATOR_IS_NULL: ofEachField('IS NULL'),
  OPERATOR_IS_NOT_NULL: ofEachField('IS NOT NULL'),
};

function concatenation(node: Node, a: Node, b: Node, { typeOf, sql }: Context): Node {
  const types = [typeOf(a), typeOf(b)];
  const kinds = types.map((type) => type?.kind);
  if (kinds.includes('list')) {
    if (kinds.every((kind) => kind === 'list' || kind === 'untyped'))
      return sql('CASE WHEN a1 IS NOT NULL OR a2 IS NOT NULL THEN list_concat(a1, a2) END', a, b);
    return node;
  }
  if (kinds.every((kind) => kind === 'json'))
    throw refusal('|| cannot join JSON values as PostgreSQL does. Use json_merge_patch.');
  if (kinds.includes('blob') && !kinds.includes('varchar')) return node;
  const operands = [a, b].map((operand, index) => {
    const template = textTemplate(types[index]);
    return template === undefined ? operand : sql(template, operand);
  });
  return withOperands(node, ...operands);
}

/** A null item is in no array. */
function containment(whole: Node, part: Node, { sql }: Context): Node {
  return sql('(a1 @> a2) = true AND (list_count(a2) = len(a2) OR a1 IS NULL)', whole, part);
}

/** The first fields that differ decide, and a null before them makes the result null. */
function rowComparison(operator: string, left: Node, right: Node, context: Context): Node {
  const [ofLeft, ofRight] = [operandsOf(left), operandsOf(right)];
  if (ofLeft.length !== ofRight.length) throw refusal('The rows have different numbers of fields.');
  const operands = ofLeft.flatMap((field, index) =>
    widened(context, field, ofRight[index] ?? field),
  );
  const tests = ofLeft.map(
    (_, index) => (sign: string) => `a${2 * index + 1} ${sign} a${2 * index + 2}`,
  );
  const template = tests.reduceRight((rest, test) => {
    if (rest === '') return test(operator);
    if (operator === '=') return `${test('=')} AND ${rest}`;
    if (operator === '<>') return `${test('<>')} OR ${rest}`;
    return `CASE WHEN ${test('=')} THEN ${rest} ELSE ${test(operator)} END`;
  }, '');
  return context.sql(template, ...operands);
}

function ofEachField(test: string): Rule {
  return ({ children: [row] = [] }, { sql }) => {
    if (!row || !isRow(row)) return undefined;
    const fields = operandsOf(row);
    return sql(fields.map((_, index) => `a${index + 1} ${test}`).join(' AND '), ...fields);
  };
}

function isRow(node: Node): boolean {
  return node.function_name === 'row';
}

/** Each operand whose type is asked for costs time. Any other constant is the same as a `real` and as a double. */
function mayBeNumber({ literal }: Node): boolean {
  if (literal === undefined) return true;
  return (
    literal.kind === 'NUMERIC' || (literal.kind === 'INTEGER' && (literal.text ?? '').length > 7)
  );
}
