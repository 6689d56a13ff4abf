import { avroReader } from './avro-reader.ts';
import { avroWriter } from './avro-writer.ts';
import type { Mapping } from './mapping.ts';

export const avro: Mapping = {
  json: false,
  writer: avroWriter,
  reader: (parsed) => avroReader(parsed.formatted('resolved')),
};
