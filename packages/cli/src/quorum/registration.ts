/**
 * The registration of a controller outlives it, and holds the cluster at the features that it
 * supported. So the commands that remove a node also remove that.
 *
 * Spec: KIP-1312.
 */
import { type Admin, isBrokerError, UnsupportedError } from '@odradek/client';

/** Returns false if there is no such registration, or the cluster is too old to remove one. */
export async function unregisterControllerIfPossible(
  admin: Admin,
  id: number,
  options: { readonly signal?: AbortSignal; readonly timeoutMs?: number },
): Promise<boolean> {
  try {
    await admin.unregisterController(id, options);
    return true;
  } catch (error) {
    if (isUnsupported(error) || isBrokerError(error, 'CONTROLLER_ID_NOT_REGISTERED')) return false;
    throw error;
  }
}

/** The nodes lack the API, or the cluster's metadata version or kraft.version is too low. */
export function isUnsupported(error: unknown): boolean {
  return error instanceof UnsupportedError || isBrokerError(error, 'UNSUPPORTED_VERSION');
}
