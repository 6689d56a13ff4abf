/** Compares bounds, patterns and enumerations. */
import type { Budget } from '../../model/limits.ts';
import { type BoundKeyword, boundKeywords, type SchemaNode } from '../schema/node.ts';
import { identityOf, isMultiple } from '../schema/values.ts';
import { abbreviated, below, type Findings, finding, stricter } from './finding.ts';

export function compareBounds(
  keywords: readonly BoundKeyword[],
  reader: SchemaNode,
  writer: SchemaNode,
): Findings {
  return keywords.flatMap((keyword) => {
    const [read, written] = [reader[keyword], writer[keyword]];
    if (read === undefined) return [];
    const name = constantCase(keyword);
    if (written === undefined) return stricter(`${name}_ADDED`, keyword, read, written);
    const isUpper = name.includes('MAX');
    if (isUpper ? read >= written : read <= written) return [];
    return stricter(`${name}_${isUpper ? 'DECREASED' : 'INCREASED'}`, keyword, read, written);
  });
}

export function compareStrings(reader: SchemaNode, writer: SchemaNode): Findings {
  const bounds = compareBounds(boundKeywords.string, reader, writer);
  const [read, written] = [reader.pattern?.source, writer.pattern?.source];
  if (read === undefined || read === written) return bounds;
  return [
    ...bounds,
    ...stricter(
      written === undefined ? 'PATTERN_ADDED' : 'PATTERN_CHANGED',
      'pattern',
      read,
      written,
    ),
  ];
}

export function compareNumbers(reader: SchemaNode, writer: SchemaNode): Findings {
  const bounds = compareBounds(boundKeywords.number, reader, writer);
  const [read, written] = [reader.multipleOf, writer.multipleOf];
  if (read === undefined || (written !== undefined && isMultiple(written, read))) return bounds;
  let change = 'ADDED';
  if (written !== undefined) change = isMultiple(read, written) ? 'EXPANDED' : 'CHANGED';
  return [...bounds, ...stricter(`MULTIPLE_OF_${change}`, 'multipleOf', read, written)];
}

export function compareValues(
  keyword: 'enum' | 'const',
  reader: SchemaNode,
  writer: SchemaNode,
  budget: Budget,
): Findings {
  const read = new Set(reader[keyword]?.map(identityOf));
  const written = new Set(writer[keyword]?.map(identityOf));
  for (const identity of [...read, ...written]) budget.spend(1 + identity.length / 16);
  if (written.isSubsetOf(read)) return [];
  const missing = abbreviated([...written.difference(read)].join(', '));
  return below(
    keyword,
    '',
    finding(read.isSubsetOf(written) ? 'ENUM_ARRAY_NARROWED' : 'ENUM_ARRAY_CHANGED', {
      reader: `does not allow ${missing}`,
      writer: 'does',
      advice: [`Keep ${missing}.`, `Remove ${missing}.`],
    }),
  );
}

export function constantCase(keyword: string): string {
  return keyword.replace(/[A-Z]/g, '_$&').toUpperCase();
}
