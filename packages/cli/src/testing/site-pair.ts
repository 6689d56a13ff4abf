/** Two paired sites in this process, of which `east` is active at first. */
import assert from 'node:assert/strict';
import { mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Client } from '@odradek/client';
import { SITE_CLIENT_ID } from '@odradek/wire/sites';
import { eventually } from '@odradek/world/testing';
import { patience, Site } from './site.ts';

export class SitePair implements AsyncDisposable {
  readonly #folder = mkdtempDisposableSync(join(tmpdir(), 'odradek-pair-'));
  readonly #running = new Set<Site>();
  east!: Site;
  west!: Site;

  static async start(): Promise<SitePair> {
    const pair = new SitePair();
    try {
      pair.east = await Site.start();
      pair.#running.add(pair.east);
      await pair.#startWest(0);
      await pair.west.succeed(`site pair --other ${pair.east.address} --execute`);
      return pair;
    } catch (error) {
      await pair[Symbol.asyncDispose]();
      throw error;
    }
  }

  get bootstrapServers(): string {
    return `${this.east.address},${this.west.address}`;
  }

  path(name: string): string {
    return join(this.#folder.path, name);
  }

  /** What `lose` does at east never reaches west. It does not wait for the end of east's lease. */
  async failOver(lose: () => Promise<void>): Promise<void> {
    await this.#untilCopied();
    await this.#stop(this.west);
    await lose();
    await this.#stop(this.east);
    await this.#startWest(Number(this.west.address.split(':')[1]));
    await using tool = new Client({
      bootstrapServers: this.west.address,
      clientId: SITE_CLIENT_ID,
    });
    const { site } = tool.admin();
    const { pairId, term } = await site.describe();
    for (const action of ['fail-over', 'open-topics', 'activate'] as const)
      while (!(await site.alter(action, { pairId, term: term + 1 })));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all([...this.#running].map((site) => this.#stop(site)));
    this.#folder.remove();
  }

  #untilCopied(): Promise<void> {
    const startMs = performance.now();
    return eventually(async () => {
      const waitedMs = performance.now() - startMs;
      const { pointAgeMs = Infinity } = await this.east.admin.site.status();
      assert.ok(pointAgeMs < waitedMs);
    }, patience);
  }

  async #startWest(port: number): Promise<void> {
    this.west = await Site.start({}, { port, dataDirectory: this.path('west') });
    this.#running.add(this.west);
  }

  async #stop(site: Site): Promise<void> {
    this.#running.delete(site);
    await site[Symbol.asyncDispose]();
  }
}
