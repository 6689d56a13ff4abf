/** What the encoder has learned about its last value, so that the search for unknown fields can skip it. */
import type { AvroDocument } from '../schema/schema.ts';

interface LastEncoded {
  document: AvroDocument | undefined;
  /** Unset if a record in it has a key that is not the name of a field, or if it was refused. */
  wholeValue: unknown;
}

/** One for all codecs, like their output, so it keeps a single value alive. */
export const lastEncoded: LastEncoded = { document: undefined, wholeValue: undefined };
