/** Audits every request without a line for each: the first of its kind is told at once, and repetitions are counted. */
import type { AuditedRequest } from '@odradek/rest';
import type { AuditEvent } from '../base/options.ts';

type Kind = Omit<AuditEvent, 'count'>;

const PERIOD_MS = 60_000;
const KINDS_MAX = 10_000;
/** It differs with each request, and tells nothing of who may do what. */
const cursor = /(?<=[?&]cursor=)[^&]*/;

export class AuditTrail {
  readonly #tell: (event: AuditEvent) => void;
  readonly #repeated = new Map<string, { readonly kind: Kind; count: number }>();
  #flushedMs = performance.now();

  constructor(tell: (event: AuditEvent) => void) {
    this.#tell = tell;
  }

  add({ sender: { principal, clientAddress }, api, url, status }: AuditedRequest): void {
    const shown = url.includes('cursor=') ? url.replace(cursor, '') : url;
    this.#add({ principal, clientAddress, api, url: shown, status });
  }

  addRefusedLogin(principal: string, clientAddress: string): void {
    this.#add({ principal, clientAddress, api: undefined, url: undefined, status: 401 });
  }

  /** To be called about once a second. */
  sweep(): void {
    if (performance.now() - this.#flushedMs >= PERIOD_MS) this.flush();
  }

  flush(): void {
    for (const { kind, count } of this.#repeated.values())
      if (count > 0) this.#tell({ ...kind, count });
    this.#repeated.clear();
    this.#flushedMs = performance.now();
  }

  #add(kind: Kind): void {
    const key = `${kind.status} ${kind.clientAddress} ${kind.api} ${kind.url} ${kind.principal}`;
    const known = this.#repeated.get(key);
    if (known !== undefined) {
      known.count++;
      return;
    }
    if (this.#repeated.size >= KINDS_MAX) this.flush();
    this.#repeated.set(key, { kind, count: 0 });
    this.#tell({ ...kind, count: 1 });
  }
}
