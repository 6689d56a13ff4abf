/** Keeps a worker running while its site may write, and assembles a new one each time. */
import { SiteWatch, type Tenure } from '@odradek/client/compacted-topic';
import { messageOf } from '../config/properties.ts';
import { closeSoon } from '../config/setup.ts';
import { openLocalStores, type Stores } from '../storage/stores.ts';
import { untilAborted } from '../waiting.ts';
import { type Api, assemble, clientIdOf } from './assemble.ts';
import type { GivenParts } from './parts.ts';

const RETRY_MS = 1000;
const RETRY_MS_MAX = 30_000;

export class Runs implements AsyncDisposable {
  /** Undefined while the worker does not run. */
  api: Api | undefined;
  readonly #given: GivenParts;
  readonly #onRunning: (api: Api) => void;
  readonly #stopping = new AbortController();
  readonly #started = Promise.withResolvers<void>();
  #site: SiteWatch | undefined;
  #isStarted = false;
  #running: Promise<void> | undefined;
  #next = Promise.withResolvers<void>();

  constructor(given: GivenParts, onRunning: (api: Api) => void) {
    this.#given = given;
    this.#onRunning = onRunning;
  }

  /** Why the worker waits, as a clause. Undefined if it runs, or is starting. */
  get hindrance(): string | undefined {
    return this.#isStarted && this.#site?.mayWrite === false ? this.#site.reason : undefined;
  }

  /** Resolves when the worker runs, or is known to wait for its site. */
  start(): Promise<void> {
    this.#running = this.#run().catch((error: unknown) => {
      if (!this.#isStarted) return this.#started.reject(error);
      this.#given.report.error('the worker has not stopped in order', { error: messageOf(error) });
    });
    return this.#started.promise;
  }

  async untilRunning(): Promise<Api> {
    while (this.api === undefined) {
      this.#stopping.signal.throwIfAborted();
      await this.#next.promise;
    }
    return this.api;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#stopping.abort(new Error('the worker has stopped'));
    this.#next.resolve();
    await this.#running;
  }

  async #run(): Promise<void> {
    const given = this.#given;
    const { signal } = this.#stopping;
    await using stack = new AsyncDisposableStack();
    const client = given.clients.open(clientIdOf(given));
    stack.defer(() => closeSoon(given, client));
    const site = (this.#site = stack.use(new SiteWatch(client.admin(), given.time.clock)));
    await site.untilKnown((clientId) => given.clients.open(clientId), signal);
    const localStores = await openLocalStores(given);
    if (!site.mayWrite) this.#wait(site);
    await site.whileActive(signal, async (tenure) => {
      await this.#keepRunning(tenure, localStores);
      if (!signal.aborted) this.#wait(site);
    });
  }

  #wait({ reason }: SiteWatch): void {
    this.#given.report.warn('the connectors are stopped until the site is active', { reason });
    this.#markStarted();
  }

  #markStarted(): void {
    this.#isStarted = true;
    this.#started.resolve();
  }

  /** Only the first start may fail: later, nobody would start the worker again. */
  async #keepRunning(tenure: Tenure, localStores: Stores | undefined): Promise<void> {
    const { time, report } = this.#given;
    for (let failureCount = 0; !tenure.signal.aborted; failureCount++) {
      try {
        await this.#runOnce(tenure, localStores);
      } catch (error) {
        if (tenure.signal.aborted) return;
        if (!this.#isStarted) throw error;
        report.error('the worker cannot start again yet', { error: messageOf(error) });
        await time.pause(time.backoffMs(failureCount, RETRY_MS, RETRY_MS_MAX), tenure.signal);
      }
    }
  }

  async #runOnce(tenure: Tenure, localStores: Stores | undefined): Promise<void> {
    await using stack = new AsyncDisposableStack();
    const ended = untilAborted(tenure.signal);
    const clients = this.#given.clients.atSite(tenure.clientOptions);
    const starting = assemble({ ...this.#given, clients, tenure, localStores }, stack);
    const api = await Promise.race([starting, ended]);
    if (api === undefined) return;
    this.api = api;
    this.#onRunning(api);
    this.#markStarted();
    this.#next.resolve();
    this.#next = Promise.withResolvers();
    await ended;
    // A worker that shuts down responds to the other workers until its tasks have stopped.
    if (!this.#stopping.signal.aborted) this.api = undefined;
  }
}
