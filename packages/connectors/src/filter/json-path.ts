/** A part of JSONPath, with the comparisons of Jayway's library, which Confluent's filter uses. */
import { Decimal, fieldOf, isNull, isStruct, setting, wrongType } from '@odradek/connect';
import { ConditionText, type Test } from './condition-text.ts';
import { isNumeric, orderOf, orderTests } from './order.ts';

const ADVICE =
  "A condition is a path with an optional filter, such as $.after[?(@.price > 10 && @.state in ['new', 'paid'])]";

/** Undefined is a field that does not exist. */
type Operand = (subject: Subject) => unknown;

interface Subject {
  readonly root: unknown;
  readonly current: unknown;
}

/** The function returns undefined if the path before the filter leads to nothing, or to null. */
export function jsonPathCondition(source: string): (root: unknown) => boolean | undefined {
  const text = new ConditionText(source, ADVICE);
  text.demand(/^\$/, '$');
  const find = pathOf(text);
  let test: Test<Subject> | undefined;
  if (text.take(/^\.?\[\s*\?\s*\(/) !== undefined) {
    test = text.logic(() => comparisonOf(text));
    text.demand(/^\)\s*\]/, '&&, || or )]');
  }
  text.demand(/^$/, test === undefined ? 'a field or a filter' : 'the end');
  return (root) => {
    const found = find(root);
    if (isNull(found)) return undefined;
    if (test === undefined) return true;
    if (Array.isArray(found)) return found.some((current) => test({ root, current }));
    if (isStruct(found) || found instanceof Map) return test({ root, current: found });
    throw wrongType('a struct or an array for the filter', found);
  };
}

function comparisonOf(text: ConditionText): Test<Subject> {
  const isNegated = text.take(/^!/) !== undefined;
  const path = referenceOf(text);
  const operator = isNegated ? undefined : text.take(/^(?:[=!<>]=(?!=)|=~|[<>]|(?:n?in|N?IN)\b)/);
  if (path === undefined) return text.fail('a field, such as @.name');
  if (operator === undefined) return (subject) => (path(subject) === undefined) === isNegated;
  const left = comparable(path);
  if (operator === '=~') {
    const source = text.pattern();
    const flags = text.take(/^[ims]+/);
    const pattern = setting.pattern('').parse(flags ? `(?${flags})${source}` : source);
    return (subject) => matchedTexts(left(subject)).some((each) => pattern.testExact(each));
  }
  if (/in/i.test(operator)) {
    const [items, isWanted] = [text.list(), operator.length === 2];
    return (subject) => items.some((item) => areEqual(left(subject), item)) === isWanted;
  }
  const literal = text.literal();
  const right =
    literal === undefined
      ? comparable(referenceOf(text) ?? text.fail('a field or a value'))
      : () => literal;
  const holds = orderTests[operator];
  if (holds === undefined)
    return (subject) => areEqual(left(subject), right(subject)) === (operator === '==');
  return (subject) => holds(orderOf(left(subject), right(subject)) ?? Number.NaN);
}

function referenceOf(text: ConditionText): Operand | undefined {
  const start = text.take(/^[@$]/);
  if (start === undefined) return undefined;
  const find = pathOf(text);
  return ({ root, current }) => find(start === '$' ? root : current);
}

function pathOf(text: ConditionText): (start: unknown) => unknown {
  const steps: (string | number)[] = [];
  for (;;) {
    const index = text.take(/^\[(\d+)\]/);
    if (index !== undefined) steps.push(Number(index));
    else if (text.take(/^\.?\[(?=\s*['"])/) !== undefined) {
      steps.push(text.quoted() ?? text.fail('a name in quotes'));
      text.demand(/^\]/, ']');
    } else {
      const name = text.take(/^\.([\p{L}\p{N}_-]+)/u);
      if (name === undefined) return (start) => steps.reduce(childOf, start);
      steps.push(name);
    }
  }
}

function childOf(parent: unknown, step: string | number): unknown {
  if (typeof step === 'number') return Array.isArray(parent) ? parent[step] : undefined;
  if (parent instanceof Map) return parent.get(step);
  return isStruct(parent) && Object.hasOwn(parent, step) ? fieldOf(parent, step) : undefined;
}

/** JSON has no dates or bytes, so no literal could be meant to equal them. */
function comparable(operand: Operand): Operand {
  return (subject) => {
    const value = operand(subject);
    if (value instanceof Date || value instanceof Uint8Array)
      throw wrongType('text, a number or a boolean in the condition', value);
    return value;
  };
}

/** The left side decides whether text and a number are compared as text or as numbers. */
function areEqual(left: unknown, right: unknown): boolean {
  if (typeof left === 'string' && isNumeric(right)) return left === String(right);
  if (isNumeric(left) && typeof right === 'string')
    return /^[-+]?\d+(\.\d+)?$/.test(right) && orderOf(left, Decimal.parse(right)) === 0;
  if (isNested(left) && isNested(right))
    throw wrongType('text, a number or a boolean on one side of the comparison', left);
  return left !== undefined && (left === right || orderOf(left, right) === 0);
}

function isNested(value: unknown): boolean {
  return isStruct(value) || Array.isArray(value) || value instanceof Map;
}

/** An array matches if one of its items does. What has no text is matched as empty text. */
function matchedTexts(value: unknown): readonly string[] {
  return (Array.isArray(value) ? value : [value]).map((each) =>
    isNull(each) || isNested(each) ? '' : String(each),
  );
}
