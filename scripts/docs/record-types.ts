/** `docs/reference/record-types.md`: each logical type, as the code of each destination takes it. */
import { valueShape } from '@odradek/records';
import {
  avroTimeTypes,
  connectTimeTypes,
  eventTimeTypes,
  type TimeType,
} from '@odradek/records/time-types';
import { typeText } from '@odradek/records/types';
import { loadFormat, type ParsedSchema } from '@odradek/schemas';
import { hasNanos, kindOf } from '../../packages/connectors/src/jdbc/kinds.ts';
import { avroReader } from '../../packages/connectors/src/registry/avro-reader.ts';
import { columnOf } from '../../packages/connectors/src/s3/formats/parquet-schema.ts';
import { icebergTypeOf, isPrimitive } from '../../packages/iceberg/src/rows/types.ts';

type Example = readonly [name: string, schema: object, value: unknown];

const EXAMPLE_SECONDS = {
  date: 20_513,
  time: 34_200,
  timestamp: 1_772_357_400,
  timestamptz: 1_772_357_400,
  duration: 90,
};

const others: readonly Example[] = [
  ['decimal', { type: 'bytes', logicalType: 'decimal', precision: 12, scale: 2 }, '12.50'],
  ['uuid', { type: 'string', logicalType: 'uuid' }, '123e4567-e89b-42d3-a456-426614174000'],
  [
    'io.debezium.time.ZonedTimestamp',
    { type: 'string', 'connect.name': 'io.debezium.time.ZonedTimestamp' },
    '2026-03-01T09:30:00Z',
  ],
];

export async function recordTypesPage(): Promise<string> {
  const avro = await loadFormat('AVRO');
  const examples = [
    ...Array.from(avroTimeTypes, ([name = '', type]) =>
      timeExample(name, type, { logicalType: name }),
    ),
    // Connect's converter also writes Avro's own name for its three types.
    ...Array.from(connectTimeTypes, ([name, type]) => {
      const logicalType = avroTimeTypes.entries().find(([, each]) => each.of === type.of)?.[0];
      return timeExample(name, type, { 'connect.name': name, logicalType });
    }),
    ...Array.from(eventTimeTypes, ([name, type]) =>
      timeExample(name, type, { 'connect.name': name }),
    ),
    ...others,
  ];
  const rows = examples.map(([name, schema, value]) =>
    rowOf(name, avro.parse(JSON.stringify(schema)), value),
  );
  return `# Logical types in each destination

<!-- Written by \`npm run docs\`. -->

Each row is a type of Avro, of Connect or of change events, written as Avro. A destination without such a type gets the exact integer or text.
The column for JDBC is that of Confluent's class; Debezium's also knows zones, durations and UUIDs.
It is what the sink creates: [an existing integer column](../connect/connectors/jdbc.md#types) gets the integer. [The S3 sink](../connect/connectors/s3.md#types) says why some times are integers in Parquet.
[Types](../sql/types.md) has the other types and formats, and [the JDBC sinks' types](../connect/connectors/jdbc-types.md) the columns of each database.

| type | SQL and views | Iceberg | JDBC sink | Parquet of the S3 sink | gateway, console, command line |
|---|---|---|---|---|---|
${rows.join('\n')}
`;
}

function timeExample(name: string, { of, perSecond }: TimeType, annotations: object): Example {
  const isInt = of === 'date' || (of === 'time' && perSecond === 1e3);
  const count = BigInt(EXAMPLE_SECONDS[of]) * BigInt(perSecond);
  return [name, { type: isInt ? 'int' : 'long', ...annotations }, isInt ? Number(count) : count];
}

function rowOf(name: string, parsed: ParsedSchema, value: unknown): string {
  const { type } = valueShape({ versions: [parsed], samples: [] });
  const { schema } = avroReader(parsed.text);
  if (!isPrimitive(type) || schema === undefined) throw new Error(`${name} is not a single value`);
  const [element] = columnOf(name, schema, 'LOGICAL').elements;
  const codec = parsed.codec();
  const json = JSON.stringify(codec.toJson(codec.decode(codec.encode(value))));
  const cells = [
    name,
    typeText(type),
    icebergTypeOf(type),
    hasNanos(schema) ? 'int64' : kindOf(schema),
    element?.converted_type ?? element?.type,
    json,
  ];
  return `| ${cells.map((cell) => `\`${cell}\``).join(' | ')} |`;
}
