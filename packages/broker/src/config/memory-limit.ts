/**
 * Fits the large buffers of a node into the memory limit of its container or service. Node itself
 * limits the heap to half of that.
 */

const MIB = 1024 * 1024;
/** What each of the two buffers has without a limit. */
const BUFFER_BYTES_MAX = 128 * MIB;
/** Room for a request with several batches of the default maximum size. */
const BUFFER_BYTES_MIN = 16 * MIB;
const REQUEST_BYTES_MAX = 100 * MIB;

/** The settings to add to `told` for a process that may use `limitBytes`; 0 means no limit. */
export function settingsForMemory(
  told: ReadonlyMap<string, string>,
  limitBytes: number,
): Map<string, string> {
  const bytes = Math.max(BUFFER_BYTES_MIN, Math.floor(limitBytes / 8));
  if (limitBytes === 0 || bytes >= BUFFER_BYTES_MAX) return new Map();
  const number = (name: string): number => Number(told.get(name) ?? 0) || 0;
  // A request must fit into the queue, and a batch into a request.
  const requestBytes =
    number('socket.request.max.bytes') ||
    Math.min(REQUEST_BYTES_MAX, Math.max(bytes, 2 * number('message.max.bytes')));
  const sized: readonly (readonly [string, number])[] = [
    ['socket.request.max.bytes', requestBytes],
    ['queued.max.request.bytes', Math.max(bytes, requestBytes)],
    ['log.cleaner.dedupe.buffer.size', Math.max(bytes, 2 * MIB * number('log.cleaner.threads'))],
  ];
  return new Map(
    sized.filter(([name]) => !told.has(name)).map(([name, size]) => [name, String(size)]),
  );
}
