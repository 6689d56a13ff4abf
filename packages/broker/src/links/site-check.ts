/** On each broker of the active site: asks the other site every second whether that has taken over. */
import type { Admin, Client } from '@odradek/client/any-world';
import { SITE_LINK } from '@odradek/wire/sites';
import { clientsOf } from './clients.ts';
import type { LinkSetup, LinksParts } from './context.ts';

const EVERY_MS = 1000;
/** Short enough for two more attempts within a lease. */
const TIMEOUT_MS = 2000;

export class SiteCheck {
  readonly #parts: LinksParts;
  readonly #clients: readonly Client[];
  readonly #stopping = new AbortController();

  /** Throws if the settings cannot be used. */
  constructor(parts: LinksParts, setup: LinkSetup) {
    const [other, own] = clientsOf(parts, SITE_LINK, setup);
    this.#parts = parts;
    this.#clients = [other, own];
    void this.#run(other.admin(), own.admin());
  }

  stop(): void {
    this.#stopping.abort(new Error('the site has changed'));
    for (const client of this.#clients) client.close().catch(() => undefined);
  }

  async #run(other: Admin, own: Admin): Promise<void> {
    const { world, site: standing } = this.#parts;
    const { signal } = this.#stopping;
    while (!signal.aborted) {
      const dueMs = world.clock.monotonicMs() + EVERY_MS;
      await this.#ask(other, own).catch((error: unknown) => {
        if (!signal.aborted)
          standing.failed(error instanceof Error ? error.message : String(error));
      });
      await world.clock
        .sleep(Math.max(0, dueMs - world.clock.monotonicMs()), signal)
        .catch(() => undefined);
    }
  }

  async #ask(other: Admin, own: Admin): Promise<void> {
    const { world, site: standing } = this.#parts;
    const { site } = standing;
    const how = { signal: this.#stopping.signal, timeoutMs: TIMEOUT_MS };
    if (site.role === 'replaced') return void (await own.site.alter('replace', site, how));
    const sentMs = world.clock.monotonicMs();
    const response = await other.site.check({ ...site, wantsLease: true }, how);
    if (how.signal.aborted) return;
    standing.heard(response, sentMs);
    // Only a standby with a recovery point is meant to take over.
    if (site.role === 'active' && site.isAlone && response.hasLease && response.pointAgeMs >= 0)
      await own.site.alter('meet', site, how);
  }
}
