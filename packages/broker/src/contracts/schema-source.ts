/** All that the broker knows of a schema registry. Whoever starts the node provides one. */
import type { PartContract } from '../config/schema-contract.ts';

export interface SchemaSource {
  /** Changes when earlier answers may have become wrong. */
  readonly revision: number;
  /** Rejects if the registry is not available. */
  ask(question: SchemaQuestion): Promise<SchemaAnswer>;
}

/** May this part of the topic's records have this schema? */
export interface SchemaQuestion extends Omit<PartContract, 'checksPayload'> {
  readonly topic: string;
  /** An id, or a GUID. */
  readonly id: number | string;
}

export type SchemaAnswer = AcceptedSchema | { readonly refusal: string };

interface AcceptedSchema {
  /** Says what is wrong with the bytes after the schema id, if anything is. */
  checkPayload(payload: Uint8Array): string | undefined;
}
