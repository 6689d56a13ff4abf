/** The converters that keep their schemas in a registry, under the names of Confluent's. */
import { type Converter, converter } from '@odradek/connect';
import type { SchemaType } from '@odradek/schemas';
import type { Mapping } from './mapping.ts';
import { registrySettings } from './settings.ts';

export const registryConverters: readonly Converter[] = [
  registryConverter('avro.AvroConverter', 'AVRO', async () => (await import('./avro.ts')).avro),
  registryConverter(
    'json.JsonSchemaConverter',
    'JSON',
    async () => (await import('./json-schema.ts')).jsonSchema,
  ),
  registryConverter(
    'protobuf.ProtobufConverter',
    'PROTOBUF',
    async () => (await import('./protobuf.ts')).protobuf,
  ),
];

function registryConverter(
  name: string,
  schemaType: SchemaType,
  load: () => Promise<Mapping>,
): Converter {
  return converter({
    name: `io.confluent.connect.${name}`,
    summary: `Reads and writes ${schemaType} data that carries the id of its schema in a schema registry.`,
    settings: registrySettings,
    async create(config, part) {
      const { registryConversion } = await import('./conversion.ts');
      return registryConversion(
        { ...(await load()), schemaType },
        config,
        part === 'key' ? 'key' : 'value',
      );
    },
  });
}
