/** Odradek's requests for a pair of sites. `@odradek/operations/sites` has the procedures that use them. */
import type { Decoded, Encodable, MessageDefinition } from '@odradek/wire';
import { metadata } from '@odradek/wire/definitions';
import * as wire from '@odradek/wire/sites';
import type { AskOptions, Cluster } from '../cluster/cluster.ts';
import { checkCode, UnsupportedError } from '../errors/errors.ts';
import type { Call } from '../net/call.ts';
import type { LinkEntries } from './links.ts';

export interface SiteStatus {
  /** A role of a later release counts as `closed`. */
  readonly role: wire.SiteRole;
  readonly term: number;
  /** For how much longer services may write. */
  readonly leaseMs: number;
  /** The standby has all that was acknowledged before this many milliseconds; undefined if that is not known. */
  readonly pointAgeMs: number | undefined;
}

export type SiteDescription = SiteStatus & wire.SiteDetails;

interface InTerm {
  readonly pairId: string;
  readonly term: number;
}

interface SiteChange extends InTerm {
  readonly settings?: LinkEntries;
  readonly keptUsers?: readonly string[];
}

type Outcome = { readonly errorCode: number; readonly errorMessage: string | null };

const UNPAIRED: SiteStatus = {
  role: 'unpaired',
  term: 0,
  leaseMs: wire.LEASE_MS,
  pointAgeMs: undefined,
};

export class SiteRequests {
  readonly #cluster: Cluster;

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
  }

  /** The brokers of the site that responds on this lane. The client's metadata may be of the other one. */
  async servers(options: AskOptions = {}): Promise<string[]> {
    const body = { topics: [], allowAutoTopicCreation: false };
    const { brokers } = await this.#cluster.any(metadata, body, options);
    return brokers.map(({ host, port }) => `${host.includes(':') ? `[${host}]` : host}:${port}`);
  }

  /** False for Apache Kafka and older releases. */
  areSupported(options: AskOptions = {}): Promise<boolean> {
    const cluster = this.#cluster;
    return cluster.retry('asking for the site', options, (attempt) =>
      cluster.offers(wire.describeSite, attempt),
    );
  }

  /** Needs no permission. Apache Kafka and older releases are unpaired. */
  status(options: AskOptions = {}): Promise<SiteStatus> {
    return this.#ask(
      'describing the site',
      wire.describeSite,
      { withDetails: false },
      options,
    ).then(statusOf, (error: unknown) => {
      if (error instanceof UnsupportedError) return UNPAIRED;
      throw error;
    });
  }

  /** As one broker knows it. */
  async describe(options: AskOptions = {}): Promise<SiteDescription> {
    const response = await this.#ask(
      'describing the site',
      wire.describeSite,
      { withDetails: true },
      options,
    );
    if (response.details === null)
      throw new UnsupportedError('the broker has not described its site');
    return { ...response.details, ...statusOf(response) };
  }

  /** Resolves with false if the action must be repeated for further topics. */
  async alter(
    action: wire.SiteAction,
    { pairId, term, settings = {}, keptUsers = [] }: SiteChange,
    options: AskOptions = {},
  ): Promise<boolean> {
    const entries = Object.entries(settings).map(([name, value]) => ({ name, value }));
    const body = { action, pairId, term, settings: entries, keptUsers };
    return (await this.#ask('changing the site', wire.alterSite, body, options)).isComplete;
  }

  check(
    { pairId, term, wantsLease }: InTerm & { readonly wantsLease: boolean },
    options: AskOptions = {},
  ): Promise<wire.CheckSiteResponse> {
    return this.#ask(
      'asking the other site',
      wire.checkSite,
      { pairId, term, wantsLease },
      options,
    );
  }

  /** The definitions are left out if they have this checksum. */
  takePoint(
    { pairId, term }: InTerm,
    checksum: number,
    options: AskOptions = {},
  ): Promise<wire.TakenPoint> {
    return this.#ask(
      'taking a recovery point',
      wire.takeSitePoint,
      { pairId, term, checksum },
      options,
    );
  }

  /** Resolves with false if the definitions must be sent again, or if the point cannot be used. */
  async follow(
    body: Encodable<typeof wire.followSite.request>,
    options: AskOptions = {},
  ): Promise<boolean> {
    return (await this.#ask('following the active site', wire.followSite, body, options))
      .isComplete;
  }

  #ask<Request extends MessageDefinition, Response extends MessageDefinition>(
    about: string,
    call: Call<Request, Response>,
    body: Encodable<Request>,
    options: AskOptions,
  ): Promise<Decoded<Response>> {
    return this.#cluster.retry(about, options, async (attempt) => {
      const response = await this.#cluster.any(call, body, attempt);
      const { errorCode, errorMessage } = response as Decoded<Response> & Outcome;
      checkCode(errorCode, about, errorMessage);
      return response;
    });
  }
}

function statusOf({
  role,
  term,
  leaseMs,
  pointAgeMs,
}: Decoded<typeof wire.describeSite.response>): SiteStatus {
  return {
    role: wire.siteRoles.find((each) => each === role) ?? 'closed',
    term,
    leaseMs,
    pointAgeMs: pointAgeMs < 0 ? undefined : pointAgeMs,
  };
}
