/** Those conditions in Groovy that only compare fields and literals. They are parsed, and never run. */
import {
  ConfigError,
  type ConnectRecord,
  DataError,
  fieldOf,
  isNull,
  isStruct,
  setting,
  type Typed,
  wrongType,
} from '@odradek/connect';
import { ConditionText, type Test } from './condition-text.ts';
import { isNumeric, orderOf, orderTests } from './order.ts';

export const GROOVY_ADVICE =
  "Scripts are not run. A condition compares fields of value and key, or topic, such as value.op == 'u' && value.after?.price > 10";

/** On a struct, Groovy finds members of Java's class under these names, and not the fields. */
const javaMembers = ['schema', 'values', 'class'];

type Operand = (record: ConnectRecord) => unknown;

export function groovyCondition(source: string): Test<ConnectRecord> {
  const quoted = source.match(/'(?:[^'\\]|\\.)*'|"(?:[^"\\]|\\.)*"/gs) ?? [];
  if (quoted.some((each) => each.startsWith('"') && each.includes('$')))
    throw new ConfigError('in double quotes, $ begins an expression: use single quotes for text');
  const text = new ConditionText(source, GROOVY_ADVICE);
  const test = text.logic(() => comparisonOf(text));
  text.demand(/^$/, '&&, || or the end');
  return test;
}

function comparisonOf(text: ConditionText): Test<ConnectRecord> {
  const left = operandOf(text);
  const operator = text.demand(
    /^(?:==~|[=!<>]=(?![=>])|[<>]|in\b)/,
    'one of == != < <= > >= ==~ in',
  );
  if (operator === '==~') {
    const pattern = setting.pattern('').parse(text.pattern());
    return (record) => {
      const value = left(record);
      if (typeof value === 'string') return pattern.testExact(value);
      if (value === null) return false;
      throw wrongType('text before ==~', value);
    };
  }
  if (operator === 'in') {
    const items = text.list();
    // There, the result would depend on the number's class in Java.
    if (items.some(isNumeric)) text.fail('== and || in place of a list with numbers, which ends');
    return (record) => items.some((item) => compare(left(record), item) === 0);
  }
  const right = operandOf(text);
  const holds = orderTests[operator] ?? ((order: number) => (order === 0) === (operator === '=='));
  return (record) => holds(compare(left(record), right(record)));
}

function operandOf(text: ConditionText): Operand {
  const literal = text.literal();
  if (literal !== undefined) return () => literal;
  const start = text.demand(/^(value|key|topic)\b/, 'value, key, topic or a literal');
  if (start === 'topic') return ({ topic }) => topic;
  const part = start === 'key' ? 'key' : 'value';
  const steps: { name: string; isSafe: boolean }[] = [];
  for (let dot = text.take(/^\??\./); dot !== undefined; dot = text.take(/^\??\./))
    steps.push({ name: fieldNameOf(text), isSafe: dot === '?.' });
  return (record) => {
    const whole: Typed = { value: record[part] ?? null, schema: record[`${part}Schema`] };
    const { value, schema } = steps.reduce(childOf, whole);
    // Groovy widens a float, so that 0.1f is not 0.1.
    return schema?.type === 'float32' && typeof value === 'number' ? Math.fround(value) : value;
  };
}

function fieldNameOf(text: ConditionText): string {
  if (text.take(/^get(?:String|Struct|Boolean|Int(?:8|16|32|64))?\(/) === undefined) {
    const name = text.demand(/^[a-z_]\w*\b(?!\s*\()/i, "a field or get('field')");
    return javaMembers.includes(name)
      ? text.fail(`get('${name}') in place of the name that ends`)
      : name;
  }
  const name = text.quoted() ?? text.fail('a name in quotes');
  text.demand(/^\)/, ')');
  return name;
}

function childOf(
  { value, schema }: Typed,
  { name, isSafe }: { name: string; isSafe: boolean },
): Typed {
  if (isNull(value)) {
    if (isSafe) return { value: null };
    throw new DataError(
      `the condition reads ${name} of null: write ?.${name}, or test for null first`,
    );
  }
  if (value instanceof Map) return { value: value.get(name) ?? null, schema: schema?.values };
  if (!isStruct(value)) throw wrongType(`a struct with the field ${name}`, value);
  const field = schema?.fields?.find((each) => each.name === name)?.schema;
  if (schema?.fields !== undefined && field === undefined)
    throw new DataError(
      `the condition reads ${name}, which this record does not have: limit the filter with topic.regex`,
    );
  return { value: fieldOf(value, name) ?? field?.default ?? null, schema: field };
}

/** Null is less than all else. Groovy's rules for other mixed types would surprise, so they fail. */
function compare(left: unknown, right: unknown): number {
  if (left === null || right === null) return Number(right === null) - Number(left === null);
  if (typeof left === 'boolean' && typeof right === 'boolean') return Number(left) - Number(right);
  const order = orderOf(left, right);
  if (order !== undefined) return order;
  throw new DataError(
    'the condition can only compare two numbers, two texts or two booleans, or anything with null',
  );
}
