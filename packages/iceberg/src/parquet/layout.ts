/** The columns of a Parquet file. Spec: Apache Iceberg, "Appendix A: Parquet". */
import { createHash } from 'node:crypto';
import { parquetSchema, type SchemaElement, type SchemaTree } from 'hyparquet';
import { childrenOf, decimalOf, type Field } from '../format/schema.ts';
import { TableError } from '../format/table-error.ts';

/** A primitive field, at any depth. */
export interface LeafColumn {
  readonly id: number;
  /** Of the table's column that it is part of. */
  readonly topId: number;
  readonly element: SchemaElement;
  /** From the root to the leaf. */
  readonly nodes: readonly SchemaTree[];
  readonly definitionMax: number;
  readonly repetitionMax: number;
  /** The bytes of a value; 0 if each has its length before it. A boolean has one. */
  readonly width: number;
}

export interface Layout {
  readonly elements: readonly SchemaElement[];
  readonly columns: readonly LeafColumn[];
  /** Equal for files whose rows can be joined as they are. Names do not count. */
  readonly tag: string;
}

type Primitive = Omit<SchemaElement, 'name'>;

const timestamp = (isAdjustedToUTC: boolean): Primitive => ({
  type: 'INT64',
  logical_type: { type: 'TIMESTAMP', isAdjustedToUTC, unit: 'MICROS' },
  ...(isAdjustedToUTC && { converted_type: 'TIMESTAMP_MICROS' }),
});

const primitives = new Map<string, Primitive>([
  ['boolean', { type: 'BOOLEAN' }],
  ['int', { type: 'INT32' }],
  ['long', { type: 'INT64' }],
  ['float', { type: 'FLOAT' }],
  ['double', { type: 'DOUBLE' }],
  ['date', { type: 'INT32', converted_type: 'DATE', logical_type: { type: 'DATE' } }],
  [
    'time',
    { type: 'INT64', logical_type: { type: 'TIME', isAdjustedToUTC: false, unit: 'MICROS' } },
  ],
  ['timestamp', timestamp(false)],
  ['timestamptz', timestamp(true)],
  ['string', { type: 'BYTE_ARRAY', converted_type: 'UTF8', logical_type: { type: 'STRING' } }],
  ['binary', { type: 'BYTE_ARRAY' }],
  ['uuid', { type: 'FIXED_LEN_BYTE_ARRAY', type_length: 16, logical_type: { type: 'UUID' } }],
]);

const widths = { BOOLEAN: 1, INT32: 4, FLOAT: 4, INT64: 8, DOUBLE: 8, INT96: 12, BYTE_ARRAY: 0 };

export function layoutOfFields(fields: readonly Field[]): Layout {
  return layoutOf([{ name: 'table', num_children: fields.length }, ...fields.flatMap(elementsOf)]);
}

export function layoutOf(elements: readonly SchemaElement[]): Layout {
  const columns = leavesOf([parquetSchema({ schema: [...elements] })]);
  const outline = columns.map(({ id, element, definitionMax, width }) =>
    [id, element.type, element.precision, width, definitionMax].join(),
  );
  const tag = createHash('sha256').update(outline.join(' ')).digest('hex').slice(0, 12);
  return { elements, columns, tag };
}

function leavesOf(nodes: readonly SchemaTree[]): LeafColumn[] {
  const { element, children } = nodes.at(-1) as SchemaTree;
  const { type } = element;
  if (type === undefined) return children.flatMap((child) => leavesOf([...nodes, child]));
  const kinds = nodes.slice(1).map((node) => node.element.repetition_type);
  return [
    {
      id: element.field_id ?? -1,
      topId: nodes[1]?.element.field_id ?? -1,
      element,
      nodes,
      definitionMax: kinds.filter((kind) => kind !== 'REQUIRED').length,
      repetitionMax: kinds.filter((kind) => kind === 'REPEATED').length,
      width: type === 'FIXED_LEN_BYTE_ARRAY' ? (element.type_length ?? 0) : widths[type],
    },
  ];
}

function elementsOf({ id, name, required, type }: Field): SchemaElement[] {
  const own = { name, field_id: id, repetition_type: required ? 'REQUIRED' : 'OPTIONAL' } as const;
  if (typeof type === 'string') return [{ ...own, ...primitiveOf(type, name) }];
  const children = childrenOf(type);
  const inner = children.flatMap(elementsOf);
  if (type.type === 'struct') return [{ ...own, num_children: children.length }, ...inner];
  const [kind, group] =
    type.type === 'list' ? (['LIST', 'list'] as const) : (['MAP', 'key_value'] as const);
  return [
    { ...own, num_children: 1, converted_type: kind, logical_type: { type: kind } },
    { name: group, repetition_type: 'REPEATED', num_children: children.length },
    ...inner,
  ];
}

export function primitiveOf(type: string, name: string): Primitive {
  const decimal = decimalOf(type);
  if (decimal === undefined) {
    const found = primitives.get(type);
    if (found !== undefined) return found;
    throw new TableError(`the column ${name} has the type ${type}, which cannot be written`);
  }
  const { precision, scale, byteCount } = decimal;
  return {
    ...(precision > 18
      ? { type: 'FIXED_LEN_BYTE_ARRAY', type_length: byteCount }
      : { type: precision > 9 ? 'INT64' : 'INT32' }),
    converted_type: 'DECIMAL',
    logical_type: { type: 'DECIMAL', precision, scale },
    precision,
    scale,
  };
}
