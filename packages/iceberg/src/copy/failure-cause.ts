/** Finds the problem code of what has stopped a copy. */
import { ClientError } from '@odradek/client';
import { RegistryError } from '@odradek/client/schema-registry';
import { StoreError } from '@odradek/world';
import type { TableProblemCode } from '../format/problems.ts';
import { TableFailure } from '../format/table-error.ts';

/** A file that cannot be read because its store is down is not damaged, so a known inner cause counts first. */
export function causeOf(error: unknown): TableProblemCode | undefined {
  if (error instanceof StoreError) return 'iceberg.store-failed';
  if (error instanceof RegistryError) return 'iceberg.registry-failed';
  if (error instanceof ClientError) return 'iceberg.topic-unavailable';
  if (error instanceof TableFailure) return causeOf(error.cause) ?? error.code;
  return error instanceof Error ? causeOf(error.cause) : undefined;
}
