/**
 * A serde without a schema reads each record with its writer's. In an internal topic the value must stay
 * as it is, although the latest version may lack some of its fields, or add others.
 */
import { isDeepStrictEqual } from 'node:util';
import type { Write, Writer } from './writing.ts';

type Id = number | string;

interface InternalWrite {
  readonly latest: Writer;
  /** Decodes what was written. */
  read(bytes: Buffer): unknown;
}

export class OwnVersions {
  /** The ids that records have had. */
  readonly seen = new Set<Id>();
  readonly writes = new Map<Id, Write>();

  /** Whether a value may be of another version. */
  hasOthers(latest: Writer): boolean {
    return this.seen.size > (this.seen.has(latest.id) ? 1 : 0);
  }

  /** A value that fits no version exactly gets the latest. */
  write(value: unknown, { latest, read }: InternalWrite): Buffer | Promise<Buffer> {
    const usual = roundTrip(latest.write, value, read);
    if (usual !== undefined && isDeepStrictEqual(usual.back, value)) return usual.bytes;
    for (const id of this.seen) {
      const write = id === latest.id ? undefined : this.writes.get(id);
      const other = write && roundTrip(write, value, read);
      if (other !== undefined && isDeepStrictEqual(other.back, value)) return other.bytes;
    }
    const bytes = usual?.bytes ?? latest.write(value, undefined);
    latest.checkFields?.(value);
    return bytes;
  }
}

/** Undefined if the version does not take the value, or not at once. */
export function roundTrip(
  write: Write,
  value: unknown,
  read: (bytes: Buffer) => unknown,
): { readonly bytes: Buffer; readonly back: unknown } | undefined {
  try {
    const bytes = write(value, undefined);
    const back = bytes instanceof Promise ? bytes : read(bytes);
    if (!(back instanceof Promise)) return { bytes: bytes as Buffer, back };
    back.catch(() => undefined);
  } catch {
    // The value is not of this version.
  }
  return undefined;
}

export function hasFields(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null && !ArrayBuffer.isView(value);
}
