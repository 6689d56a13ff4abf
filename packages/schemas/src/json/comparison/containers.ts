/**
 * Compares objects and arrays. Both have declared members, and a content model for the others: open
 * (anything), closed (nothing), or partially open (what a schema allows).
 */
import { annotation, boundKeywords, type SchemaNode } from '../schema/node.ts';
import { shapeOf } from '../schema/shape.ts';
import { below, type Comparer, type Findings, finding, stricter } from './finding.ts';
import { compareBounds, constantCase } from './scalars.ts';

type ContentModel = 'open' | 'closed' | SchemaNode;

type Member = 'property' | 'item';

export function compareObjects(
  reader: SchemaNode,
  writer: SchemaNode,
  comparer: Comparer,
): Findings {
  const keys = new Set([
    ...(writer.properties?.keys() ?? []),
    ...(reader.properties?.keys() ?? []),
  ]);
  comparer.budget.spend(keys.size);
  return [
    ...[...keys].flatMap((key) => compareProperty(key, reader, writer, comparer)),
    ...compareDependencies(reader, writer, comparer),
    ...(['additionalProperties', 'unevaluatedProperties'] as const).flatMap((keyword) =>
      compareUndeclared(keyword, reader[keyword], writer[keyword], comparer),
    ),
    ...compareBounds(boundKeywords.object, reader, writer),
  ];
}

export function compareArrays(
  reader: SchemaNode,
  writer: SchemaNode,
  comparer: Comparer,
): Findings {
  const length = Math.max(reader.prefixItems?.length ?? 0, writer.prefixItems?.length ?? 0);
  comparer.budget.spend(length);
  const isNewlyUnique = reader.uniqueItems === true && writer.uniqueItems !== true;
  return [
    ...below(
      'items',
      '[]',
      compareOptional('SCHEMA_ADDED', everyItem(reader), everyItem(writer), comparer),
    ),
    ...Array.from({ length }, (_, index) =>
      below(`items/${index}`, `[${index}]`, compareItem(index, reader, writer, comparer)),
    ).flat(),
    ...compareUndeclared('additionalItems', furtherItems(reader), furtherItems(writer), comparer),
    ...compareUndeclared(
      'unevaluatedItems',
      reader.unevaluatedItems,
      writer.unevaluatedItems,
      comparer,
    ),
    ...compareBounds(boundKeywords.array, reader, writer),
    ...(isNewlyUnique ? stricter('UNIQUE_ITEMS_ADDED', 'uniqueItems', true, undefined) : []),
  ];
}

function compareProperty(
  key: string,
  reader: SchemaNode,
  writer: SchemaNode,
  comparer: Comparer,
): Findings {
  const [read, written] = [reader.properties?.get(key), writer.properties?.get(key)];
  const here = (findings: Findings): Findings => below(`properties/${key}`, `.${key}`, findings);
  if (read === undefined)
    return here(onlyWritten('property', propertyModel(reader, key, comparer), written, comparer));
  const presence = presenceOf(key, reader, read);
  if (written !== undefined) {
    const isNewlyRequired = presence === 'REQUIRED_PROPERTY' && writer.required?.has(key) !== true;
    return [
      ...below(
        `required/${key}`,
        `.${key}`,
        isNewlyRequired ? required('REQUIRED_ATTRIBUTE_ADDED') : [],
      ),
      ...here(comparer.nodes(read, written)),
    ];
  }
  const model = propertyModel(writer, key, comparer);
  if (model === 'open') return here(addedToOpen(presence, 'property', read));
  return here([
    ...(model === 'closed' ? [] : uncovered('property', 'ADDED', comparer.nodes(read, model))),
    ...(presence === 'REQUIRED_PROPERTY'
      ? required('REQUIRED_PROPERTY_ADDED_TO_UNOPEN_CONTENT_MODEL')
      : []),
  ]);
}

function presenceOf(key: string, owner: SchemaNode, property: SchemaNode): string {
  if (owner.required?.has(key) !== true) return 'OPTIONAL_PROPERTY';
  return annotation(property, 'default') === undefined
    ? 'REQUIRED_PROPERTY'
    : 'REQUIRED_PROPERTY_WITH_DEFAULT';
}

function compareItem(
  index: number,
  reader: SchemaNode,
  writer: SchemaNode,
  comparer: Comparer,
): Findings {
  const [read, written] = [reader.prefixItems?.[index], writer.prefixItems?.[index]];
  if (read === undefined)
    return onlyWritten(
      'item',
      modelOf(furtherItems(reader), reader.unevaluatedItems),
      written,
      comparer,
    );
  if (written !== undefined) return comparer.nodes(read, written);
  const model = modelOf(furtherItems(writer), writer.unevaluatedItems);
  if (model === 'open') return addedToOpen('ITEM', 'item', read);
  return model === 'closed' ? [] : uncovered('item', 'ADDED', comparer.nodes(read, model));
}

function everyItem(node: SchemaNode): SchemaNode | undefined {
  return node.prefixItems === undefined ? node.items : undefined;
}

function furtherItems(node: SchemaNode): SchemaNode | undefined {
  return node.prefixItems === undefined ? node.additionalItems : node.items;
}

function modelOf(...candidates: readonly (SchemaNode | undefined)[]): ContentModel {
  const node = candidates.find((each) => each !== undefined && each.json !== true);
  if (node === undefined) return 'open';
  return node.json === false ? 'closed' : node;
}

function propertyModel(node: SchemaNode, key: string, { budget }: Comparer): ContentModel {
  const { patternProperties = [] } = node;
  const model =
    patternProperties.find(([pattern]) => pattern.test(key, budget))?.[1] ??
    modelOf(node.additionalProperties, node.unevaluatedProperties);
  // Confluent's registry never counts an object with patterns as open.
  return model === 'open' && patternProperties.length > 0 ? 'closed' : model;
}

function onlyWritten(
  member: Member,
  model: ContentModel,
  written: SchemaNode | undefined,
  comparer: Comparer,
): Findings {
  if (model === 'open' || written === undefined || written.json === false) return [];
  if (model !== 'closed') return uncovered(member, 'REMOVED', comparer.nodes(model, written));
  return finding(`${member.toUpperCase()}_REMOVED_FROM_CLOSED_CONTENT_MODEL`, {
    reader: `does not allow this ${member}`,
    writer: 'declares it',
    advice: [`Keep the ${member}, or allow undeclared ones.`, `Remove the ${member}.`],
  });
}

function addedToOpen(subject: string, member: Member, read: SchemaNode): Findings {
  if (shapeOf(read).kind === 'any') return [];
  const remedy =
    member === 'item'
      ? 'Remove the item.'
      : 'An optional property can be added if the old schema has "additionalProperties": false, or under the compatibility policy LENIENT.';
  return finding(`${subject}_ADDED_TO_OPEN_CONTENT_MODEL`, {
    reader: `restricts this ${member}`,
    writer: 'does not declare it and so allows any value',
    advice: [remedy, `Keep the ${member}.`],
  });
}

function uncovered(member: Member, change: 'ADDED' | 'REMOVED', inner: Findings): Findings {
  if (inner.length === 0) return [];
  const advice = `Make the ${member} agree with the schema for undeclared ones.`;
  const [declares, omits] = [
    `declares this ${member}`,
    `has an incompatible schema for an undeclared ${member}`,
  ];
  return [
    ...inner,
    ...finding(`${member.toUpperCase()}_${change}_NOT_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL`, {
      reader: change === 'ADDED' ? declares : omits,
      writer: change === 'ADDED' ? omits : declares,
      advice: [advice, advice],
    }),
  ];
}

function required(type: string): Findings {
  return finding(type, {
    reader: 'requires this property',
    writer: 'does not',
    advice: ['Make it optional, or give it a default.', 'Keep it as a required property.'],
  });
}

function compareUndeclared(
  keyword: string,
  reader: SchemaNode | undefined,
  writer: SchemaNode | undefined,
  comparer: Comparer,
): Findings {
  const [read, written] = [modelOf(reader), modelOf(writer)];
  if (read === 'open' || written === 'closed') return [];
  if (read !== 'closed' && written !== 'open')
    return below(keyword, '.*', comparer.nodes(read, written));
  return below(
    keyword,
    '',
    finding(`${constantCase(keyword)}_${read === 'closed' ? 'REMOVED' : 'NARROWED'}`, {
      reader: `${read === 'closed' ? 'forbids' : 'restricts'} "${keyword}"`,
      writer: 'allows them',
      advice: [`Leave "${keyword}" as it was.`, `Leave "${keyword}" as it was.`],
    }),
  );
}

function compareOptional(
  type: string,
  read: SchemaNode | undefined,
  written: SchemaNode | undefined,
  comparer: Comparer,
): Findings {
  if (read === undefined) return [];
  if (written !== undefined) return comparer.nodes(read, written);
  return finding(type, {
    reader: 'has a restriction here',
    writer: 'has none',
    advice: ['Remove the restriction.', 'Keep the restriction.'],
  });
}

function compareDependencies(reader: SchemaNode, writer: SchemaNode, comparer: Comparer): Findings {
  const ofNames = [...(reader.dependentRequired ?? [])].flatMap(([key, read]) => {
    const written = writer.dependentRequired?.get(key);
    comparer.budget.spend(1 + read.length + (written?.length ?? 0));
    if (written === undefined) return stricter('DEPENDENCY_ARRAY_ADDED', key, read, written);
    const [needed, given] = [new Set(read), new Set(written)];
    if (needed.isSubsetOf(given)) return [];
    return stricter(
      `DEPENDENCY_ARRAY_${given.isSubsetOf(needed) ? 'EXTENDED' : 'CHANGED'}`,
      key,
      read,
      written,
    );
  });
  const ofSchemas = [...(reader.dependentSchemas ?? [])].flatMap(([key, read]) =>
    below(
      key,
      '',
      compareOptional('DEPENDENCY_SCHEMA_ADDED', read, writer.dependentSchemas?.get(key), comparer),
    ),
  );
  return below('dependencies', '', [...ofNames, ...ofSchemas]);
}
