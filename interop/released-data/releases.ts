/** The releases whose data is in `vectors/released`, and what each was the first to have. */

/** Oldest first. */
export const RELEASES: readonly string[] = ['ffe6ecd', '7b9a5e5', 'a665bdf5', 'e9fffa2b'];

/** Is replaced by the commit of that release, once it has one. */
const NEXT_RELEASE = 'next';

const since = {
  /** Several processes, the registry, Connect and Streams. Before, there was only the broker. */
  platform: '7b9a5e5',
  /** With it came backups and the manifest of Streams. */
  tier: 'a665bdf5',
  views: 'e9fffa2b',
  links: 'e9fffa2b',
  iceberg: 'e9fffa2b',
  gateway: 'e9fffa2b',
  /** Delayed delivery and job queues. */
  delays: NEXT_RELEASE,
  idempotencyKeys: NEXT_RELEASE,
  standbySites: NEXT_RELEASE,
} as const;

export function has(release: string, part: keyof typeof since): boolean {
  if (!RELEASES.includes(release)) throw new Error(`add ${release} to RELEASES in releases.ts`);
  return RELEASES.indexOf(release) >= [...RELEASES, NEXT_RELEASE].indexOf(since[part]);
}
