/** A service at each site, which would write to another system whenever its `SiteWatch` lets it. */
import { Client } from '@odradek/client/any-world';
import { SiteWatch } from '@odradek/client/compacted-topic';
import { Violation } from '../../checkers/violation.ts';
import type { Cluster } from '../../cluster/cluster.ts';

const WRITE_EVERY_MS = 500;

export class Services {
  readonly #stopping = new AbortController();
  readonly #running: Promise<unknown>;
  #latestTerm = 0;
  #violation: Violation | undefined;

  constructor(sites: readonly Cluster[]) {
    this.#running = Promise.all(sites.map((site, index) => this.#run(site, `service-${index}`)));
  }

  /** That of the last write. */
  get latestTerm(): number {
    return this.#latestTerm;
  }

  async stop(): Promise<void> {
    this.#stopping.abort();
    await this.#running;
    if (this.#violation !== undefined) throw this.#violation;
  }

  async #run({ simulation, bootstrapServers }: Cluster, name: string): Promise<void> {
    const world = simulation.machine(name).boot();
    await using client = new Client(world, { bootstrapServers });
    using watch = new SiteWatch(client.admin(), world.clock);
    await watch.whileActive(this.#stopping.signal, async ({ signal }) => {
      const { term } = watch;
      while (!signal.aborted) {
        if (term < this.#latestTerm)
          this.#violation ??= new Violation(
            'the services of one site write at a time',
            `${name} writes in term ${term} at ${simulation.scheduler.nowMs}`,
          );
        this.#latestTerm = Math.max(this.#latestTerm, term);
        await world.clock.sleep(WRITE_EVERY_MS, signal).catch(() => undefined);
      }
    });
  }
}
