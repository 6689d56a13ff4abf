/** A registry stores Avro and JSON schemas on one line; people want them indented. */
import { parseJson, type SchemaType } from '@odradek/schemas';

export function readableText(type: SchemaType | undefined, text: string): string {
  return type === 'PROTOBUF' ? text.trimEnd() : JSON.stringify(parseJson(text), null, 2);
}
