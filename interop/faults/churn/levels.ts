/** Decides whether the figures of a run have levelled off. */

export interface Sample {
  readonly atMs: number;
  /** A process, a thread, or a part of the disks. */
  readonly source: string;
  readonly figures: Readonly<Record<string, number>>;
}

interface Level {
  readonly source: string;
  readonly figure: string;
  readonly earlier: number;
  readonly later: number;
  /** The highest `later` that is no growth. */
  readonly allowed: number;
}

/** Parts of the run. The first begins after an hour of two: the console keeps an hour of history. */
const earlierPart = { from: 0.55, to: 0.7 };
const middlePart = { from: 0.7, to: 0.85 };
const laterPart = { from: 0.85, to: 1 };

const HEAP_GROWTH_BYTES = 1e6;

/** What comes from the allocator, and from the number of lives that have not expired yet. */
const allowances: Readonly<Record<string, (earlier: number) => number>> = {
  heapBytes: (earlier) => earlier + HEAP_GROWTH_BYTES,
  bufferBytes: (earlier) => earlier * 1.1 + 2e6,
  residentBytes: (earlier) => earlier * 1.15,
  descriptors: (earlier) => earlier * 1.1 + 5,
  files: (earlier) => earlier * 1.15,
  fileBytes: (earlier) => earlier * 1.15,
  topicBytes: (earlier) => earlier * 1.15 + 100e3,
};

/**
 * Compares medians, for each source that has samples in both parts. A topic grows until its next cleaning,
 * so its later median is compared with its earlier peak. A heap takes a step when its process first runs
 * some code, so it is also level if it has grown by no more than the same rate since the middle part.
 */
export function levelsOf(samples: readonly Sample[], startMs: number, durationMs: number): Level[] {
  return [...Map.groupBy(samples, ({ source }) => source)].flatMap(([source, own]) =>
    Object.entries(allowances).flatMap(([figure, allow]) => {
      const [earlier, middle, later] = [earlierPart, middlePart, laterPart].map((part) => {
        const { from, to } = part;
        const values = own
          .filter(
            ({ atMs }) => atMs >= startMs + from * durationMs && atMs <= startMs + to * durationMs,
          )
          .flatMap(({ figures }) => figures[figure] ?? [])
          .sort((a, b) => a - b);
        const isPeak = part === earlierPart && figure === 'topicBytes';
        return isPeak ? values.at(-1) : values[values.length >> 1];
      });
      if (earlier === undefined || later === undefined) return [];
      const afterStep = figure === 'heapBytes' ? (middle ?? 0) + HEAP_GROWTH_BYTES / 2 : 0;
      return [{ source, figure, earlier, later, allowed: Math.max(allow(earlier), afterStep) }];
    }),
  );
}

export function show(figure: string, value: number): string {
  if (!figure.endsWith('Bytes')) return `${Math.floor(value)} ${figure}`;
  return `${figure.replace('Bytes', '')} ${(value / 1e6).toFixed(2)} MB`;
}
