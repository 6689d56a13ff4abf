/** Creates connectors through Connect's REST API, and removes them again. */
import { setTimeout as sleep } from 'node:timers/promises';
import { ExampleError } from './error.ts';

/** A worker answers 409 while it joins its group, and a task needs a moment to stop. */
const ATTEMPTS = 100;

export class Connectors {
  readonly #url: string;
  readonly #created: { readonly name: string; readonly hasOffsets: boolean }[] = [];

  constructor(url: string) {
    this.#url = url;
  }

  /** Fails if there is one with this name, which may be the user's. */
  async create(name: string, config: Readonly<Record<string, string>>): Promise<void> {
    await this.#request('POST', '', { name, config });
    // This sink's offsets are in its table, and Connect refuses to delete them.
    this.#created.push({ name, hasOffsets: config['connector.class'] !== 'IcebergSink' });
  }

  /** With their offsets, at which another run would go on. */
  async deleteAll(): Promise<void> {
    for (const { name, hasOffsets } of this.#created.splice(0)) {
      await this.#request('PUT', `/${name}/stop`);
      if (hasOffsets) await this.#request('DELETE', `/${name}/offsets`);
      await this.#request('DELETE', `/${name}`);
    }
  }

  async #request(method: string, path: string, body?: unknown): Promise<void> {
    for (let attempt = 1; ; attempt++, await sleep(200)) {
      const response = await fetch(`${this.#url}/connectors${path}`, {
        method,
        headers: { 'content-type': 'application/json' },
        body: body === undefined ? null : JSON.stringify(body),
      }).catch((cause: unknown) => {
        throw new ExampleError(`Connect does not answer at ${this.#url}: give --connect URL`, {
          cause,
        });
      });
      const text = await response.text();
      if (response.ok) return;
      const isEarly = path.endsWith('/offsets') || /rebalanc|leader/i.test(text);
      if (!isEarly || attempt === ATTEMPTS)
        throw new ExampleError(`Connect refuses ${method} /connectors${path}: ${text}`);
    }
  }
}
