/** How the rows of TPC-H become records in each format. */
import type { SchemaDefinition } from '@odradek/client/schema-registry';

export interface Table {
  readonly name: string;
  readonly columns: readonly { readonly name: string; readonly type: ColumnType }[];
}

type ColumnType = 'INTEGER' | 'BIGINT' | 'VARCHAR' | 'DATE' | 'DECIMAL(15,2)';

export interface Format {
  schemaOf(table: Table): SchemaDefinition;
  /** The property for a column in the codec's values. */
  keyOf(column: string): string;
  /** From the JSON of the generator to the codec's value, for the types in which they differ. */
  readonly values: Partial<Record<ColumnType, (value: unknown) => unknown>>;
}

const avroTypes: Record<ColumnType, unknown> = {
  INTEGER: 'int',
  BIGINT: 'long',
  VARCHAR: 'string',
  DATE: { type: 'int', logicalType: 'date' },
  'DECIMAL(15,2)': { type: 'bytes', logicalType: 'decimal', precision: 15, scale: 2 },
};

export const avro: Format = {
  schemaOf: ({ name, columns }) => ({
    schema: {
      type: 'record',
      name,
      fields: columns.map((column) => ({ name: column.name, type: avroTypes[column.type] })),
    },
  }),
  keyOf: (column) => column,
  values: {
    DATE: (text) => new Date(String(text)),
    'DECIMAL(15,2)': (number) => Number(number).toFixed(2),
  },
};

const protobufTypes: Record<ColumnType, string> = {
  INTEGER: 'int32',
  BIGINT: 'int64',
  VARCHAR: 'string',
  DATE: 'google.type.Date',
  'DECIMAL(15,2)': 'confluent.type.Decimal',
};

const DECIMAL_OPTION =
  '[(confluent.field_meta) = { params: [{ key: "precision", value: "15" }, { key: "scale", value: "2" }] }]';

export const protobuf: Format = {
  schemaOf: ({ name, columns }) => {
    const fields = columns.map(({ name: field, type }, index) => {
      const option = type === 'DECIMAL(15,2)' ? DECIMAL_OPTION : '';
      return `${protobufTypes[type]} ${field} = ${index + 1} ${option};`;
    });
    const imports = ['confluent/meta', 'confluent/type/decimal', 'google/type/date'];
    const head = imports.map((path) => `import "${path}.proto";`).join('\n');
    return {
      schemaType: 'PROTOBUF',
      schema: `syntax = "proto3";\n${head}\nmessage ${name} {\n${fields.join('\n')}\n}`,
    };
  },
  keyOf: (column) => column.replace(/_(.)/g, (_, letter: string) => letter.toUpperCase()),
  values: {
    BIGINT: (number) => BigInt(Number(number)),
    DATE: (text) => {
      const [year, month, day] = String(text).split('-').map(Number);
      return { year, month, day };
    },
    'DECIMAL(15,2)': (number) => {
      const value = Buffer.alloc(6);
      value.writeIntBE(Math.round(100 * Number(number)), 0, value.length);
      return { value, precision: 15, scale: 2 };
    },
  },
};
