/**
 * The JSON of a manifest. It has all fields of format 1, so that release 0.3.0 protects the state after a
 * rollback as before, and the typed stores in the field `format2`. That release drops unknown fields at
 * this level when it writes, so the two forms never describe different versions.
 */
import { type Format1, fromFormat1, toFormat1 } from './format-1.ts';
import type { Manifest } from './manifest.ts';

interface StoredManifest {
  readonly manifest: Manifest;
  /** The id of the topic that it was written to. In a mirrored or migrated cluster, all topics have other ids. */
  readonly topicId: string;
}

interface Json extends Format1 {
  readonly topicId: string;
  readonly format2?: Pick<Manifest, 'stores' | 'unlogged'>;
}

export function encodeManifest({ manifest, topicId }: StoredManifest): string {
  const { stores, unlogged } = manifest;
  return JSON.stringify({ ...toFormat1(manifest), topicId, format2: { stores, unlogged } });
}

/** Undefined if the text is no manifest. */
export function decodeManifest(text: string): StoredManifest | undefined {
  const json = parse(text);
  if (!Array.isArray(json?.subtopologies) || !Array.isArray(json.stores)) return undefined;
  const { topicId, format2, ...format1 } = json;
  if (format2 === undefined) return { topicId, manifest: fromFormat1(format1) };
  const { unlogged: _, ...shared } = format1;
  return { topicId, manifest: { ...shared, ...format2 } };
}

/** Whichever release has stored them. */
export function isSameManifest(a: Manifest, b: Manifest): boolean {
  return JSON.stringify(toFormat1(a)) === JSON.stringify(toFormat1(b));
}

function parse(text: string): Json | undefined {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}
