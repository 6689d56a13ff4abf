/** Loads a format with its libraries on first use, so that nobody pays for the others. */
import type { Format, SchemaType } from './model/format.ts';
import { SchemaError } from './model/schema-error.ts';

export async function loadFormat(type: SchemaType): Promise<Format> {
  switch (type) {
    case 'AVRO':
      return (await import('./avro/format.ts')).avro;
    case 'JSON':
      return (await import('./json/format.ts')).jsonSchema;
    case 'PROTOBUF':
      return (await import('./protobuf/format.ts')).protobuf;
    default:
      throw new SchemaError('', `the schema type ${type} is not supported`);
  }
}
