/**
 * The canonical form of a schema, and its fingerprint (Avro 1.12, "Parsing Canonical Form for Schemas").
 * Schemas with the same form write the same bytes.
 */
import type { AvroSchema } from './schema.ts';

export function canonicalForm(schema: AvroSchema): string {
  return formOf(schema, new Set());
}

/** `declared` are the types whose name is enough, since they have been written before. */
function formOf(schema: AvroSchema, declared: Set<AvroSchema>): string {
  const form = (inner: AvroSchema): string => formOf(inner, declared);
  switch (schema.type) {
    case 'array':
      return `{"type":"array","items":${form(schema.items)}}`;
    case 'map':
      return `{"type":"map","values":${form(schema.values)}}`;
    case 'union':
      return `[${schema.branches.map(form).join(',')}]`;
    case 'record':
    case 'enum':
    case 'fixed': {
      if (declared.has(schema)) return `"${schema.name}"`;
      declared.add(schema);
      const start = `{"name":"${schema.name}","type":"${schema.type}"`;
      if (schema.type === 'fixed') return `${start},"size":${schema.size}}`;
      if (schema.type === 'enum') return `${start},"symbols":${JSON.stringify(schema.symbols)}}`;
      const fields = schema.fields.map(
        (field) => `{"name":"${field.name}","type":${form(field.schema)}}`,
      );
      return `${start},"fields":[${fields.join(',')}]}`;
    }
    default:
      return `"${schema.type}"`;
  }
}

/** CRC-64-AVRO, by which single objects name their schema. */
export function fingerprint(schema: AvroSchema): bigint {
  let crc = EMPTY;
  for (const byte of new TextEncoder().encode(canonicalForm(schema))) {
    crc = (crc >> 8n) ^ (table[Number((crc ^ BigInt(byte)) & 0xffn)] ?? 0n);
  }
  return crc;
}

const EMPTY = 0xc15d213aa4d7a795n;

const table: readonly bigint[] = Array.from({ length: 256 }, (_, byte) => {
  let crc = BigInt(byte);
  for (let bit = 0; bit < 8; bit++) crc = (crc >> 1n) ^ ((crc & 1n) === 1n ? EMPTY : 0n);
  return crc;
});
