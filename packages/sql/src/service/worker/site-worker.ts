/** Has a worker while its site may write, and a new one in each term. */
import { once } from 'node:events';
import { SiteWatch } from '@odradek/client/compacted-topic';
import type { Report } from '@odradek/world';
import type { LookUpAnswer, LookUpQuestion } from '../../model/session.ts';
import type { WorkerPlatform } from '../../views/runtime/running-view.ts';
import type { SqlOptions } from '../options.ts';
import { ViewWorker } from './view-worker.ts';

export class SiteWorker {
  readonly #stopping = new AbortController();
  readonly #running: Promise<void>;
  #worker: ViewWorker | undefined;

  constructor(platform: WorkerPlatform, options: SqlOptions, directory: string, report: Report) {
    this.#running = this.#run(platform, options, directory, report);
  }

  /** Never rejects. */
  async lookUp(question: LookUpQuestion): Promise<readonly LookUpAnswer[]> {
    return (await this.#worker?.lookUp(question)) ?? [];
  }

  stop(): Promise<void> {
    this.#stopping.abort();
    return this.#running;
  }

  async #run(
    platform: WorkerPlatform,
    options: SqlOptions,
    directory: string,
    report: Report,
  ): Promise<void> {
    const { signal: stopping } = this.#stopping;
    await using client = platform.openClient({
      logLevel: 'error',
      ...options.client,
      clientId: 'odradek-sql-catalog',
    });
    using site = new SiteWatch(client.admin(), platform.clock);
    await site.whileActive(stopping, async ({ signal, clientOptions }) => {
      const ofSite = { ...options, client: { ...options.client, ...clientOptions() } };
      const worker = (this.#worker = new ViewWorker(platform, ofSite, directory, report));
      await once(signal, 'abort');
      this.#worker = undefined;
      if (!stopping.aborted)
        report.warn('the views are stopped until the site is active', { reason: site.reason });
      await worker.stop();
    });
  }
}
