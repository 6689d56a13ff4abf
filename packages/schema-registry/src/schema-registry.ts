/** A registry. When another site has taken over, its next request makes it read the topic again. */
import type { ClientOptions } from '@odradek/client/any-world';
import type { HttpService } from '@odradek/rest';
import type { World } from '@odradek/world';
import { type RegistryOptions, RegistryRun, type ServeOptions } from './registry-run.ts';
import type { SchemaAnswer, SchemaQuestion } from './rules/topic-schemas.ts';

export type { RegistryOptions, ServeOptions };

type Start = (signal: AbortSignal | undefined) => Promise<RegistryRun>;

export class SchemaRegistry {
  readonly #start: Start;
  readonly #stopping = new AbortController();
  #run: RegistryRun;
  #renewal: Promise<RegistryRun> | undefined;
  /** Above that of earlier runs. */
  #firstRevision = 0;
  #served: { readonly options: ServeOptions; service: HttpService } | undefined;

  /** Resolves when all schemas are loaded. */
  static async start(
    world: World,
    client: ClientOptions,
    options: RegistryOptions,
  ): Promise<SchemaRegistry> {
    const start: Start = (signal) => RegistryRun.start(world, client, { ...options, signal });
    return new SchemaRegistry(start, await start(options.signal));
  }

  private constructor(start: Start, run: RegistryRun) {
    this.#start = start;
    this.#run = run;
  }

  /** Changes when answers to earlier questions may have become wrong. */
  get revision(): number {
    return this.#firstRevision + this.#run.revision;
  }

  /** For brokers that check the records of a topic. Rejects if the topic cannot be read. */
  async ask(question: SchemaQuestion): Promise<SchemaAnswer> {
    return (this.#run.isOutdated ? await this.#renewed() : this.#run).ask(question);
  }

  /** Joins the election, and returns the REST API. */
  serve(options: ServeOptions): HttpService {
    const served = (this.#served = { options, service: this.#run.serve(options) });
    return {
      handle: async (request, response) => {
        if (this.#run.isOutdated) await this.#renewed();
        await served.service.handle(request, response);
      },
      stop: () => this.stop(),
    };
  }

  async stop(): Promise<void> {
    this.#stopping.abort(new Error('the registry is stopping'));
    await this.#renewal?.catch(() => undefined);
    await this.#run.stop();
  }

  #renewed(): Promise<RegistryRun> {
    return (this.#renewal ??= this.#renew().finally(() => {
      this.#renewal = undefined;
    }));
  }

  async #renew(): Promise<RegistryRun> {
    await this.#run.stop();
    const run = await this.#start(this.#stopping.signal);
    this.#firstRevision = this.revision + 1;
    this.#run = run;
    if (this.#served !== undefined) this.#served.service = run.serve(this.#served.options);
    return run;
  }
}
