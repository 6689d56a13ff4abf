/** A plan in words: for `EXPLAIN`, and for what its owner should know when it is created. */
import { jsonTextOf } from '../../model/cell-json.ts';
import { typeText } from '../../model/types.ts';
import { aggregateFunctionOf, needsDistinct } from '../aggregates/functions.ts';
import { cellWriter } from '../expressions/cells.ts';
import { type Call, type Constant, columnsIn, type Expression } from './expression.ts';
import type { Plan } from './plan.ts';
import { isAppendOnly, isRecent, keepsState, looksBack } from './properties.ts';
import {
  type Aggregate,
  type AggregateCall,
  at,
  type Clock,
  inputsOf,
  type Relation,
  relationsIn,
  typesOf,
} from './relation.ts';

const NAME_LENGTH_MAX = 80;
const WINDOW = 'the window of ';
const joinNames = {
  inner: 'join',
  left: 'left join',
  full: 'full join',
  semi: 'test with EXISTS or IN',
  anti: 'test with NOT EXISTS',
  mark: 'test with EXISTS',
};

export function planLines(plan: Plan): string[] {
  const { output, relation } = plan;
  const key = output.key.map((index) => at(output.columns, index).name);
  const copies = output.numbersCopies ? ['_copy'] : [];
  const names = namesOf(relation);
  const outline = (each: Relation, depth: number): string[] => [
    `${'  '.repeat(depth)}${describe(each).replace(/^the /, '')}${keepsState(each) ? `: ${stateOf(each)}` : ''}`,
    ...inputsOf(each).flatMap((input) => outline(input, depth + 1)),
  ];
  return [
    `Writes a ${output.kind} with ${key.length + copies.length > 0 ? `the key (${[...key, ...copies].join(', ')})` : 'no key'}, in ${plan.partitionCount} partitions`,
    `  columns: ${output.columns.map(({ name, type }) => `${name} ${typeText(type)}`).join(', ')}`,
    ...output.conditions.map((each) => `  where ${textOf(each, names)}`),
    ...outline(relation, 1),
  ];
}

export function planWarnings(plan: Plan): string[] {
  const { graceMs, inputs, relation, output } = plan;
  const all = relationsIn(relation);
  const growing = all.filter(
    (each) => keepsState(each) && growthOf(each) !== undefined && !isRecent(each),
  );
  const warnings = growing.map(
    (each) => `State grows without bound: ${describe(each)} keeps ${growthOf(each)}.`,
  );
  const keepsAll = (each: Relation) => each.op === 'clock' || !keepsState(each);
  if (output.kind === 'table' && all.every(keepsAll) && !isRecent(relation))
    warnings.push(
      `State grows without bound: the view keeps each of its rows.${isAppendOnly(relation) ? ' CREATE STREAM would keep none.' : ''}`,
    );
  if (graceMs === undefined && growing.some(mentionsTime))
    warnings.push(
      "With a grace, as in WITH (grace = '1 minute'), the view can forget what is older.",
    );
  for (const each of all)
    if (each.op === 'join' && each.keys.length === 0)
      warnings.push(
        `One task compares all rows in ${describe(each)}, since it has no condition with =.`,
      );
  for (const { topic, time, columns } of inputs)
    if (time !== undefined)
      warnings.push(
        `A record of ${topic} is late, and left out, if its ${textOf(
          time,
          columns.map(({ name }) => name),
        )} is more than ${(graceMs ?? 0) / 1000} seconds behind that of its partition.`,
      );
  if (graceMs !== undefined && inputs.every(({ time }) => time === undefined))
    warnings.push(
      'The grace has no effect, since the query has no window of time and no join within a time.',
    );
  return [...new Set(warnings)];
}

export function hasState({ relation, output }: Plan): boolean {
  return output.kind === 'table' || relationsIn(relation).some(keepsState);
}

export function describe(relation: Relation): string {
  const names = inputsOf(relation).flatMap(namesOf);
  const listed = (indexes: readonly number[]) =>
    [...new Set(indexes.map((index) => names[index]))].join(', ');
  const by = (word: string, indexes: readonly number[]) =>
    indexes.length === 0 ? '' : ` ${word} ${listed(indexes)}`;
  switch (relation.op) {
    case 'scan':
      return `the topic ${relation.topic} (${namesOf(relation).join(', ')})`;
    case 'values':
      return `the ${relation.rows.length} constant rows`;
    case 'project':
      return `the columns ${namesOf(relation).join(', ')}`;
    case 'filter':
      return `the condition ${relation.conditions.map((each) => textOf(each, names)).join(' AND ')}`;
    case 'unnest':
      return `the ${relation.outerConditions ? 'left join with the ' : ''}unnest of ${relation.lists.map((each) => textOf(each, names)).join(', ')}`;
    case 'union':
      return 'the union';
    case 'latest':
      return `the latest rows of ${topicsOf(relation)}`;
    case 'aggregate':
      return `the grouping of ${topicsOf(relation)}${by('by', [...names.keys()].slice(0, relation.keyCount))}`;
    case 'join':
    case 'asof': {
      const name = relation.op === 'asof' ? 'ASOF join' : joinNames[relation.kind];
      const keys = relation.keys.map(({ left }) => left);
      return `the ${name} of ${topicsOf(relation.left)} with ${topicsOf(relation.right)}${by('on', keys)}`;
    }
    case 'rank':
      return `the top ${relation.limit} of ${topicsOf(relation)}${by('for each', relation.partition)}`;
    case 'over':
      return `the window functions of ${topicsOf(relation)}${by('for each', relation.partition)}`;
    case 'session':
      return `the session window of ${topicsOf(relation)}${by('for each', relation.partition)}`;
    case 'clock':
      return `the clock for ${comparisonText(relation)}`;
    case 'close':
      return `the wait for ${textOf(relation.expiry.time, names)}`;
  }
}

function stateOf(relation: Relation): string {
  const growth = growthOf(relation);
  if (growth !== undefined) return `keeps ${growth}`;
  if (relation.op === 'over' && !relation.expiry) return 'keeps its last rows';
  if (relation.op === 'clock') return 'keeps a row until the time has passed it';
  if ('isFinal' in relation && relation.isFinal)
    return 'emits a window when it closes, and forgets it';
  const isSmall = (relation.op === 'aggregate' || relation.op === 'rank') && !relation.expiry;
  return isSmall ? 'keeps its result' : 'forgets rows when the watermark has passed them';
}

/** What it keeps for ever. A table that it reads is only as large as its latest rows, but may grow too. */
function growthOf(relation: Relation): string | undefined {
  switch (relation.op) {
    case 'latest':
      return 'a row for each key, and a note of each deleted one';
    case 'aggregate': {
      if (relation.expiry !== undefined) return undefined;
      const keys = typesOf(relation).slice(0, relation.keyCount);
      const kept = [
        ...(keys.some(({ kind }) => kind !== 'boolean') ? ['a row for each group'] : []),
        ...(relation.calls.some((call) => keepsValues(call, relation))
          ? ['the values of some aggregates']
          : []),
      ];
      return kept.join(', and ') || undefined;
    }
    case 'join': {
      const sides = [relation.leftExpiry ? [] : 'left', relation.rightExpiry ? [] : 'right'].flat();
      return sides.length === 0 ? undefined : `all rows of its ${sides.join(' and ')} side`;
    }
    case 'asof':
      return relation.bound ? 'the last right row of each key' : 'all rows of both sides';
    case 'rank':
      if (relation.expiry !== undefined) return undefined;
      if (!isAppendOnly(relation.input)) return 'all rows, since the first ones may be deleted';
      return relation.partition.length > 0 ? 'its rows for each key' : undefined;
    case 'over':
      if (relation.expiry !== undefined) return undefined;
      if (relation.bound === undefined) return 'all rows';
      return relation.partition.length > 0 ? 'the last rows of each key' : undefined;
    case 'session':
      return relation.bound ? undefined : 'all rows';
    case 'clock':
      return relation.floor ? undefined : 'all rows, since the result may change again';
    default:
      return undefined;
  }
}

function keepsValues(call: AggregateCall, { input }: Aggregate): boolean {
  const kept = aggregateFunctionOf(call, typesOf(input));
  if (needsDistinct(call, kept) || call.name === 'histogram') return true;
  return kept.type === 'extreme' ? !isAppendOnly(input) : kept.type === 'collecting';
}

function mentionsTime(relation: Relation): boolean {
  if (relation.op === 'session' || relation.op === 'asof') return true;
  const types = inputsOf(relation).flatMap(typesOf);
  if (relation.op === 'over')
    return (
      looksBack(relation) && at(types, at(relation.order, 0).index).kind.startsWith('timestamp')
    );
  const indexes =
    relation.op === 'join'
      ? [...relation.keys.map(({ left }) => left), ...relation.conditions.flatMap(columnsIn)]
      : [...types.keys()].slice(0, relation.op === 'aggregate' ? relation.keyCount : 0);
  return indexes.some((index) => at(types, index).kind.startsWith('timestamp'));
}

function topicsOf(relation: Relation): string {
  const topics = relationsIn(relation).flatMap((each) => (each.op === 'scan' ? each.topic : []));
  return [...new Set(topics)].join(' and ') || 'constants';
}

/** Columns have no names in a plan, so each is called by how it is computed. */
function namesOf(relation: Relation): string[] {
  const names = inputsOf(relation).flatMap(namesOf);
  const width = typesOf(relation).length;
  const added = (): string[] => {
    if (relation.op === 'scan') return relation.columns.map(({ name }) => name);
    if (relation.op === 'project') return relation.columns.map((each) => textOf(each, names));
    if (relation.op === 'join' && relation.kind === 'mark')
      return [...names.slice(0, width - 1), 'exists'];
    if (relation.op === 'clock') return [...names, comparisonText(relation)];
    if (relation.op !== 'aggregate' && relation.op !== 'over') return names;
    const results = relation.calls.map(
      (call) => `${call.name}(${call.arguments.map((index) => names[index]).join(', ')})`,
    );
    return [...names.slice(0, width - results.length), ...results];
  };
  const known = added();
  return Array.from({ length: width }, (_, index) => known[index] ?? relation.op);
}

function comparisonText({ input, value, comparison, moving }: Clock): string {
  return `(${namesOf(input)[value]} ${comparison} ${textOf(moving, ['now()'])})`;
}

function textOf(expression: Expression, names: readonly string[]): string {
  if (expression.op === 'column') return names[expression.index] ?? '';
  const text = expression.op === 'call' ? callText(expression, names) : constantText(expression);
  return text.length > NAME_LENGTH_MAX ? `${text.slice(0, NAME_LENGTH_MAX).toWellFormed()}…` : text;
}

function callText({ name, arguments: all }: Call, names: readonly string[]): string {
  const parts = all.map((each) => textOf(each, names));
  // The arithmetic of a window's start and end would say less than that.
  const bucketed = parts.find((part) => part.startsWith(WINDOW));
  if (bucketed !== undefined && ['+', '-', 'time_bucket'].includes(name)) return bucketed;
  if (name === 'time_bucket') return `${WINDOW}${parts[1]}`;
  if (name === 'cast') return parts.join();
  // As for a key that some grouping sets lack.
  if (name === 'case' && parts.length === 3 && parts[2] === 'null') return `${parts[1]} or null`;
  if (name === 'struct_extract' || (name === 'array_extract' && all[0]?.type.kind === 'struct'))
    return `${parts[0]}.${parts[1]?.slice(1, -1)}`;
  const isInfix = parts.length > 1 && /^(\W+|and|or|is not distinct from)$/.test(name);
  return isInfix ? `(${parts.join(` ${name} `)})` : `${name}(${parts.join(', ')})`;
}

function constantText({ type, value }: Constant): string {
  return jsonTextOf(cellWriter(type, 'UTC')(value), type).replaceAll('"', "'");
}
