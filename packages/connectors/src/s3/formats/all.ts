import type { ObjectFormat } from './format.ts';

/** By the extension of their objects. */
export const formats = {
  json: async (): Promise<ObjectFormat> => (await import('./ndjson.ts')).ndjson,
  avro: async (): Promise<ObjectFormat> => (await import('./avro-file.ts')).avroFile(),
  parquet: async (): Promise<ObjectFormat> => (await import('./parquet.ts')).parquet,
};
