/** The way of a value through a converter, into a topic and out of it. */
import { jsonConverter } from '../../converters/json-converter.ts';
import { DataError } from '../../data/errors.ts';
import type { Typed } from '../../data/schema.ts';
import type { Conversion } from '../../plugin/plugin.ts';
import { parseConfig } from '../../plugin/settings.ts';
import type { ContractConverter, Subject } from './subject.ts';

export async function conversionsOf({
  converters,
}: Subject): Promise<[string, ContractConverter][]> {
  const json = await jsonConverter.create(parseConfig(jsonConverter.settings, {}), 'value');
  return Object.entries({ JSON: json, ...converters });
}

/** Undefined if the converter refuses the value. What it has written, it must read. */
export async function throughTopic(
  conversion: Conversion,
  { value, schema }: Typed,
  topic: string,
): Promise<Typed | undefined> {
  let encoded: Uint8Array | string | null;
  try {
    encoded = await conversion.encode(value, schema, topic);
  } catch (error) {
    if (error instanceof DataError) return undefined;
    throw error;
  }
  return conversion.decode(encoded === null ? null : Buffer.from(encoded), topic);
}
