/** Avro's object container files. */
import { randomBytes } from 'node:crypto';
import { bySchema, DataError } from '@odradek/connect';
import { loadFormat } from '@odradek/schemas';
import { avroContainers, ContainerError } from '@odradek/schemas/avro-container';
import { avroReader } from '../../registry/avro-reader.ts';
import { avroWriter } from '../../registry/avro-writer.ts';
import { OBJECT_BYTES_MAX, type ObjectFormat } from './format.ts';

export async function avroFile(): Promise<ObjectFormat> {
  const [avro, containers] = await Promise.all([loadFormat('AVRO'), avroContainers()]);
  const writerOf = bySchema((schema) => {
    const writer = avroWriter(schema);
    return { ...writer, codec: avro.parse(writer.text).codec() };
  });

  return {
    create(schema, compression) {
      if (schema === undefined)
        throw new DataError(
          'Avro needs a value with a schema: use JsonFormat, or a converter that has schemas',
        );
      const { text, convert, codec } = writerOf(schema);
      const values: Buffer[] = [];
      return {
        add(value) {
          const bytes = codec.encode(convert(value));
          values.push(bytes);
          return bytes.length;
        },
        finish: async () =>
          containers.write({ schema: text, compression, sync: randomBytes(16) }, values),
      };
    },

    async read(bytes) {
      try {
        const container = containers.read(bytes, OBJECT_BYTES_MAX);
        const { schema, convert } = avroReader(container.schema);
        return { schema, values: container.values(container.schema).map((each) => convert(each)) };
      } catch (error) {
        throw error instanceof ContainerError ? new DataError(error.message) : error;
      }
    },
  };
}
