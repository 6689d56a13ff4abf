/** The metadata of a data contract: properties, and tags by the path of a field. */
import * as z from 'zod/mini';
import { anyText, optionalMap, optionalTextSet, textSet } from './fields.ts';

export const metadataType = z.object({
  tags: optionalMap(textSet),
  properties: optionalMap(anyText),
  sensitive: optionalTextSet,
});

type Metadata = z.infer<typeof metadataType>;

/** Makes a schema differ from an earlier version with the same text. */
export const VERSION_PROPERTY = 'confluent:version';

/** Later ones take precedence. */
export function mergeMetadata(...layers: readonly (Metadata | undefined)[]): Metadata | undefined {
  const given = layers.filter((layer) => layer !== undefined);
  if (given.length === 0) return undefined;
  return metadataType.parse({
    tags: Object.assign({}, ...given.map(({ tags }) => tags)),
    properties: Object.assign({}, ...given.map(({ properties }) => properties)),
    sensitive: given.flatMap(({ sensitive = [] }) => sensitive),
  });
}

export function withVersion(metadata: Metadata | undefined, version: number | string) {
  return mergeMetadata(metadata, { properties: { [VERSION_PROPERTY]: String(version) } });
}

/** The names that no field may have. */
export function reservedFields(metadata: Metadata | undefined): readonly string[] {
  const names = metadata?.properties?.['confluent:reserved'] ?? '';
  return names.split(',').flatMap((name) => name.trim() || []);
}
