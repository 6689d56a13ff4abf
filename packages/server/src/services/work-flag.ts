/**
 * Tells all nodes whether there is work for a service, such as connectors, through a cluster-wide setting.
 * Every node follows the metadata anyway, so an idle one needs neither a worker nor a client to learn of it.
 *
 * A worker without work clears the flag once; one with work sets it whenever it is clear.
 * So it ends up set if workers disagree, for example because they are in different groups.
 */

import { exponentialMs } from '@odradek/world';
import { pause } from '@odradek/world/node';
import type { ServicePlace } from './service.ts';

const settings = { connectors: 'connect.has.connectors', views: 'sql.has.views' } as const;
const RETRY_MS = 1000;
const RETRY_MS_MAX = 300_000;

type Place = Pick<ServicePlace, 'host' | 'signal'>;

export class WorkFlag {
  readonly #place: Place;
  readonly #work: keyof typeof settings;
  #hasWork: boolean | undefined;
  #isDue = false;
  #isWriting = false;

  constructor(place: Place, work: keyof typeof settings, onSet: () => void) {
    this.#work = work;
    this.#place = place;
    const stopListening = place.host.liveSettings.onChange((changed) => {
      if (!changed.has(settings[work])) return;
      if (this.isSet) onSet();
      else if (this.#hasWork === true) void this.#publish();
    });
    place.signal.addEventListener('abort', stopListening);
  }

  get isSet(): boolean {
    return this.#place.host.liveSettings.get(settings[this.#work]);
  }

  /** `undefined` while the worker does not run. */
  update(hasWork: boolean | undefined): void {
    const before = this.#hasWork;
    this.#hasWork = hasWork;
    if (this.#hasWork === before) return;
    // After a change, `isSet` may not show the previous write yet.
    if (before !== undefined || this.#hasWork !== this.isSet) void this.#publish();
  }

  async #publish(): Promise<void> {
    const { host, signal } = this.#place;
    this.#isDue = true;
    if (this.#isWriting) return;
    this.#isWriting = true;
    let retry = 0;
    while (this.#isDue && !signal.aborted) {
      this.#isDue = false;
      try {
        await this.#write();
      } catch (error) {
        if (signal.aborted) break;
        host.report.warn(
          `cannot tell other nodes about ${this.#work}: their workers only start with a request`,
          { setting: settings[this.#work], error: String(error) },
        );
        this.#isDue = true;
        await pause(exponentialMs(retry++, RETRY_MS, RETRY_MS_MAX), signal);
      }
    }
    this.#isWriting = false;
  }

  async #write(): Promise<void> {
    if (this.#hasWork === undefined) return;
    const { host, signal } = this.#place;
    const name = settings[this.#work];
    const change = this.#hasWork
      ? ({ name, operation: 'set', value: 'true' } as const)
      : ({ name, operation: 'delete' } as const);
    const { Client } = await import('@odradek/client/any-world');
    await using client = new Client(host.world, {
      ...host.clientOptions,
      enableMetricsPush: false,
    });
    await client
      .admin()
      .alterConfigs([{ type: 'broker', name: '', changes: [change] }], { signal });
  }
}
