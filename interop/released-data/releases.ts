/** The releases whose data is in `vectors/released`, and what each was the first to have. */

/** Oldest first. */
export const RELEASES: readonly string[] = [
  'ffe6ecd',
  '7b9a5e5',
  'a665bdf5',
  'e9fffa2b',
  'a6664fa2',
];

const since = {
  /** Several processes, the registry, Connect and Streams. Before, there was only the broker. */
  platform: '7b9a5e5',
  /** With it came backups and the manifest of Streams. */
  tier: 'a665bdf5',
  changeCapture: 'a665bdf5',
  views: 'e9fffa2b',
  links: 'e9fffa2b',
  iceberg: 'e9fffa2b',
  gateway: 'e9fffa2b',
  /** Delayed delivery and job queues. */
  delays: 'a6664fa2',
  idempotencyKeys: 'a6664fa2',
  standbySites: 'a6664fa2',
} as const;

export function has(release: string, part: keyof typeof since): boolean {
  if (!RELEASES.includes(release)) throw new Error(`add ${release} to RELEASES in releases.ts`);
  return RELEASES.indexOf(release) >= RELEASES.indexOf(since[part]);
}
