/**
 * Compaction tells keys apart by their bytes. If one key was written with two schemas, a tombstone of the second leaves
 * the record of the first, and that record is the latest again once the tombstone has expired.
 */
import { builderOf } from '../columns/builder.ts';
import { Misfit } from '../columns/misfit.ts';
import type { Decode } from '../formats/decoder.ts';
import type { Evidence, Sample } from '../formats/shape.ts';
import { identityDecoder, plainIdentityDecoder } from './key-identity.ts';

/** A century, after which nobody will miss a tombstone. */
export const TOMBSTONES_KEPT_MS = 100 * 365 * 86_400_000;

/** By the settings of a topic, how long it keeps tombstones. `undefined` if compaction never removes one. */
export function tombstoneLifeMsOf(
  settings: ReadonlyMap<string, string | null>,
): number | undefined {
  const lifeMs = Number(settings.get('delete.retention.ms'));
  return settings.get('cleanup.policy')?.includes('compact') && lifeMs < TOMBSTONES_KEPT_MS
    ? lifeMs
    : undefined;
}

export function usesSeveralVersions({ versions, samples }: Evidence): boolean {
  const used = new Set(samples.map(({ writer }) => writer?.text));
  return versions.filter(({ text }) => used.has(text)).length > 1;
}

export function hasKeyInSeveralForms({ versions, samples }: Evidence): boolean {
  const target = builderOf({ kind: 'blob' });
  const decoders = new Map<Sample['writer'], Decode>([[undefined, plainIdentityDecoder(target)]]);
  const firsts = new Map<string, Sample>();
  return samples.some((sample) => {
    const { writer, payload } = sample;
    if (writer && !decoders.has(writer))
      decoders.set(writer, identityDecoder(writer, versions, target));
    target.truncate(0);
    try {
      decoders.get(writer)?.(payload, 0, payload.length);
    } catch (error) {
      if (error instanceof Misfit) return false;
      throw error;
    }
    const first = firsts.get(target.keyAt(0)) ?? sample;
    firsts.set(target.keyAt(0), first);
    return first.writer !== writer || !first.payload.equals(payload);
  });
}
