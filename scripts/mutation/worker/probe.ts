/** What mutated code asks while it runs: which mutant is active. It also counts what is reached. */

const MUTANTS_MAX = 16_384;

class Probe {
  activeId = -1;
  /** By the id of the mutant. Only a survey counts. */
  hits: Uint32Array = new Uint32Array(MUTANTS_MAX);
  hitsLeft = 0;

  /** The active mutant is reached. Most endless loops end here, and cost no new process. */
  hit(): true {
    if (--this.hitsLeft >= 0) return true;
    throw new Error('the mutant was reached too often');
  }

  takeHits(): Uint32Array {
    const { hits } = this;
    this.hits = new Uint32Array(MUTANTS_MAX);
    return hits;
  }
}

export const probe: Probe = new Probe();

/** Replaces the calls in Stryker's output, whose own functions make hot code several times slower. */
export function withProbe(source: string, { countsHits }: { countsHits: boolean }): string {
  const count = (id: string): string => {
    if (Number(id) >= MUTANTS_MAX) throw new Error(`an area has at most ${MUTANTS_MAX} mutants`);
    return `$probe.hits[${id}]++`;
  };
  const body = source
    .replaceAll(/stryMutAct_9fa48\("(\d+)"\)/g, '($$probe.activeId === $1 && $$probe.hit())')
    .replaceAll(/stryCov_9fa48\(([^)]*)\)/g, (_, ids: string) =>
      countsHits ? (ids.match(/\d+/g) ?? []).map(count).join(', ') : '0',
    );
  return `import { probe as $probe } from ${JSON.stringify(import.meta.url)};${body}`;
}
