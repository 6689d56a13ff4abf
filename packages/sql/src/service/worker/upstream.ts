/**
 * Tells which inputs of a view are written by views that are behind, such as paused or failed ones.
 * Those topics only seem quiet: their records are still to come, and time must not pass them.
 */
import { planOf } from '../../catalog/stored-view.ts';
import { readProgress, type ViewProgress } from '../../views/runtime/progress.ts';
import type { OwnParts } from '../lifecycle/parts.ts';

interface Watched {
  readonly offsets: ViewProgress['offsets'];
  /** How often in a row it had processed all that its topics had the time before. */
  readonly keptUpCount: number;
}

/** Rows may be between two stages at one look, and a rebalance may fall between two. */
const LOOKS_MIN = 3;

export class Upstream {
  readonly #catalog: OwnParts['catalog'];
  /** By application id. */
  #watched = new Map<string, Watched>();

  constructor(catalog: OwnParts['catalog']) {
    this.#catalog = catalog;
  }

  /** Those of these topics that are held up. To be called at intervals. */
  async heldUp(topics: readonly string[]): Promise<string[]> {
    const now = new Map<string, Watched>();
    const isHeldUp = async (topic: string): Promise<boolean> => {
      const version = this.#catalog.knownView(topic)?.current;
      if (version === undefined) return false;
      const { applicationId: id, inputs } = version;
      const plan = planOf(version);
      if (plan === undefined) return true;
      const watched =
        now.get(id) ??
        after(this.#watched.get(id), await readProgress(this.#catalog.admin, plan, id));
      now.set(id, watched);
      let isBehind = watched.keptUpCount < LOOKS_MIN;
      for (const input of inputs) if (await isHeldUp(input.topic)) isBehind = true;
      return isBehind;
    };
    const held: string[] = [];
    for (const topic of topics) if (await isHeldUp(topic)) held.push(topic);
    this.#watched = now;
    return held;
  }
}

function after(before: Watched | undefined, { offsets }: ViewProgress): Watched {
  const ends = new Map(
    before?.offsets.map(({ topic, partition, end }) => [`${topic} ${partition}`, end]),
  );
  const hasKeptUp = offsets.every(
    ({ topic, partition, offset, end }) => offset >= (ends.get(`${topic} ${partition}`) ?? end),
  );
  return { offsets, keptUpCount: hasKeptUp ? (before?.keptUpCount ?? 0) + 1 : 0 };
}
