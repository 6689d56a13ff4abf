/**
 * Whether this broker serves clients, and whether the services that use it may write: by the role of its site,
 * and by what the other site has last answered (decision 67). An unpaired cluster has no timer here.
 */
import { type Site, siteOf, siteResourceType } from '@odradek/machines/cluster';
import {
  type CheckSiteResponse,
  LEASE_MS,
  type SiteRole,
  servesClients,
} from '@odradek/wire/sites';
import type { Timer, World } from '@odradek/world';
import type { Metadata } from '../metadata/metadata.ts';

/** For so long, a broker that starts sends clients away if its question to the other site has no outcome. */
const FIRST_ANSWER_MS_MAX = 5000;
const explanations: Readonly<Record<SiteRole, string>> = {
  unpaired: 'this cluster is not paired',
  active: 'this broker is asking the other site whether that has taken over',
  draining: 'this site is handing over to the other one',
  closed: 'this site is handing over to the other one',
  replaced: 'the other site has taken over; odradek site rejoin makes this one its standby',
  standby: 'this site is the standby; use the active site',
  'taking-over': 'this site is taking over; if that was interrupted, repeat its command',
};

export class SiteStanding {
  /** Read for each request. */
  sendsClientsAway = false;
  /** Read for each partition of a fetch. */
  isDraining = false;
  /** Why the last question to the other site has failed. */
  contactProblem: string | undefined;
  readonly #world: World;
  readonly #metadata: Metadata;
  readonly #listeners = new Set<() => void>();
  #stored: Site;
  /** The latest term that the other site has named. This site's controller may not know it yet. */
  #heardTerm = 0;
  #leaseEndMs = Number.NEGATIVE_INFINITY;
  #pointMs: number | undefined;
  #grantedMs = 0;
  /** Since this broker has started. */
  #isAsked = false;
  #firstAnswer: Timer | undefined;
  #stopListening: (() => void)[] = [];

  constructor(world: World, metadata: Metadata) {
    this.#world = world;
    this.#metadata = metadata;
    this.#stored = siteOf(metadata.state);
  }

  get site(): Site {
    const stored = this.#stored;
    return this.#heardTerm > stored.term
      ? { ...stored, role: 'replaced', term: this.#heardTerm }
      : stored;
  }

  /** Why clients are sent away. */
  get explanation(): string {
    return explanations[this.site.role];
  }

  /** For how much longer services may write. */
  get leaseMs(): number {
    const { site } = this;
    if (site.role === 'unpaired') return LEASE_MS;
    if (site.role !== 'active' || this.sendsClientsAway) return 0;
    return site.isAlone ? LEASE_MS : Math.max(0, Math.floor(this.#leaseEndMs - this.#nowMs));
  }

  /** Undefined if no recovery point is known, or if the site goes on without its standby. */
  get pointAgeMs(): number | undefined {
    const { site } = this;
    if (site.role === 'active' && site.isAlone) return undefined;
    const ageMs = this.#pointMs === undefined ? undefined : Math.ceil(this.#nowMs - this.#pointMs);
    if (site.role !== 'standby') return ageMs;
    if (site.point === undefined) return undefined;
    // The clocks of nodes may differ, and this node may have read the record late, so the higher age counts.
    return Math.max(ageMs ?? 0, Math.ceil(this.#world.clock.nowMs() - site.point.takenMs));
  }

  /** On the active controller: an earlier one may have given a lease until this one began. */
  get leaseAgeMs(): number {
    return Math.floor(this.#nowMs - this.#grantedMs);
  }

  start(): void {
    const metadata = this.#metadata;
    this.#stored = siteOf(metadata.state);
    this.granted();
    this.#stopListening = [
      metadata.onController(() => this.granted()),
      metadata.onChange(({ configs }) => {
        if (configs.some(({ resourceType }) => resourceType === siteResourceType.site))
          this.#update();
      }),
    ];
    this.sendsClientsAway = this.#stored.role !== 'unpaired';
  }

  /** To be called when the broker begins to ask the other site. */
  asking(): void {
    if (this.#stored.role === 'unpaired') return;
    this.#firstAnswer = this.#world.clock.after(FIRST_ANSWER_MS_MAX, () => this.#answered());
    if (this.#stored.role !== 'active') this.#answered();
  }

  stop(): void {
    this.#firstAnswer?.cancel();
    for (const stop of this.#stopListening) stop();
  }

  /** Calls `listener` when the role has changed, or whether clients are sent away. Returns a function that removes it. */
  onChange(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  granted(): void {
    this.#grantedMs = this.#nowMs;
  }

  /** The times count from `sentMs`, since the response may have been late. */
  heard({ term, hasLease, pointAgeMs, role }: CheckSiteResponse, sentMs: number): void {
    this.contactProblem = hasLease
      ? undefined
      : `the other site has the role ${role} in term ${term}`;
    if (hasLease) this.#leaseEndMs = sentMs + LEASE_MS;
    this.#pointMs = pointAgeMs < 0 ? undefined : sentMs - pointAgeMs;
    this.#answered(term);
  }

  failed(problem: string): void {
    this.contactProblem = problem;
    this.#answered();
  }

  #answered(term = 0): void {
    this.#firstAnswer?.cancel();
    this.#firstAnswer = undefined;
    this.#isAsked = true;
    this.#update(term);
  }

  #update(heardTerm = 0): void {
    const [before, wasClosed] = [this.site, this.sendsClientsAway];
    this.#stored = siteOf(this.#metadata.state);
    const isSamePair = this.#stored.pairId === before.pairId;
    this.#heardTerm = isSamePair ? Math.max(this.#heardTerm, heardTerm) : 0;
    // A site that is paired while it runs cannot have been replaced.
    this.#isAsked ||= !isSamePair;
    const { role, term } = this.site;
    if (term !== before.term || !isSamePair) this.#pointMs = undefined;
    const [point, last] = [this.#stored, before].map((site) =>
      site.role === 'standby' ? site.point : undefined,
    );
    if (point !== undefined && point.takenMs !== last?.takenMs)
      this.#pointMs = this.#nowMs - point.ageMs;
    this.isDraining = role === 'draining';
    this.sendsClientsAway = !servesClients(role) || !this.#isAsked;
    if (role !== before.role)
      this.#world.report.warn('the role of this site has changed', { role, term });
    if (role === before.role && this.sendsClientsAway === wasClosed) return;
    for (const listener of [...this.#listeners]) listener();
  }

  get #nowMs(): number {
    return this.#world.clock.monotonicMs();
  }
}
