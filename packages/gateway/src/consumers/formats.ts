/** The formats of keys and values in the v2 API, which its media types name. */
import type { Format } from '../records/decoders.ts';

export const v2Formats = ['json', 'binary', 'text', 'avro', 'jsonschema', 'protobuf'] as const;
export type V2Format = (typeof v2Formats)[number];

export const schemaTypes = { avro: 'AVRO', jsonschema: 'JSON', protobuf: 'PROTOBUF' } as const;
export const mediaTypes: readonly string[] = v2Formats.map(mediaTypeOf);

export function mediaTypeOf(format: V2Format): string {
  return `application/vnd.kafka.${format}.v2+json`;
}

/** Those that a `Content-Type` or `Accept` header names. */
export function formatsIn(header = ''): V2Format[] {
  const exact = v2Formats[mediaTypes.indexOf(header)];
  if (exact !== undefined) return [exact];
  const lowerCase = header.toLowerCase();
  return v2Formats.filter((_, index) => lowerCase.includes(mediaTypes[index] ?? ''));
}

export function readingFormatOf(format: V2Format): Format {
  if (format === 'text') return 'string';
  return format === 'json' || format === 'binary' ? format : 'standard';
}
