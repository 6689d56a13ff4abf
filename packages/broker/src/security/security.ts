/**
 * The security of a node's listeners: their keys and certificates, the authentication of clients, and
 * the metrics of both. Keys are reloaded when their settings or files change.
 *
 * The authorizer decides what authenticated clients may do.
 * Spec: KIP-226 (dynamic keys), KIP-368 (sessions), KIP-43, KIP-86.
 */
import type { Immutable } from '@odradek/machines';
import { type ClusterState, newClusterState } from '@odradek/machines/cluster';
import type { FetchText, ServerTls, Timer, World } from '@odradek/world';
import type { BrokerValues } from '../config/broker-values.ts';
import { ConfigError } from '../config/config-error.ts';
import type { Endpoint, SecurityProtocol } from '../config/listeners.ts';
import type { NodeConfig } from '../config/node-config.ts';
import type { ClientConnection } from '../net/connection.ts';
import type { Gate } from '../net/gate.ts';
import { Authentication, type AuthenticationRules } from './authentication.ts';
import type { AuthenticationListener, AuthenticationResult } from './authentication-result.ts';
import { CertificateGate, principalOf } from './certificate-gate.ts';
import { expiryMsOf, type ReadFile } from './credential-readers.ts';
import { Credentials } from './credentials.ts';
import { type Login, logIn } from './direct-login.ts';
import { ExpiryWarnings } from './expiry-warnings.ts';
import { checkRenewal, checkStillTrusted } from './key-changes.ts';
import { ListenerSettings } from './listener-settings.ts';
import { listenerTls, storePaths } from './listener-tls.ts';
import {
  checkAll,
  enabledMechanisms,
  type MechanismParts,
  tryMechanisms,
} from './mechanisms/enabled.ts';
import { Outgoing } from './outgoing.ts';
import { PrincipalMapping } from './principal-mapping.ts';
import { SecurityCounts } from './security-counts.ts';
import type { KeySet } from './tokens/key-set.ts';

export interface SecurityParts {
  readonly config: NodeConfig;
  /** Reads the files that settings name, which are not on the data disk. */
  readonly readFile: ReadFile;
  readonly fetchText: FetchText;
}

export interface ListenerSecurity {
  readonly tls: ServerTls | undefined;
  readonly gate: ((connection: ClientConnection) => Gate) | undefined;
}

/** An open listener whose keys can be replaced. */
interface SecuredListener {
  readonly name: string;
  setTls(tls: ServerTls): void;
}

/** The time limit for an authentication, unless connections.max.idle.ms is shorter. */
const AUTHENTICATION_MS_MAX = 30_000;
const FILE_CHECK_MS = 10_000;

export class Security {
  readonly counts: SecurityCounts = new SecurityCounts();
  readonly credentials: Credentials;
  /** For this node's own connections to other nodes. */
  readonly outgoing: Outgoing;
  readonly #world: World;
  readonly #parts: SecurityParts;
  readonly #settings = new Map<string, ListenerSettings>();
  readonly #keySets: Pick<KeySet, 'start' | 'stop'>[] = [];
  /** The settings and files that each listener's keys were read from, to detect changes. */
  readonly #keys = new Map<string, string>();
  readonly #tls = new Map<string, ServerTls>();
  readonly #expiries: ExpiryWarnings;
  readonly #mechanisms = new Map<string, AuthenticationRules['mechanisms']>();
  readonly #protocols = new Map<string, SecurityProtocol>();
  /** Called after each successful, failed or expired authentication. */
  onAuthentication: AuthenticationListener | undefined;
  #listeners: readonly SecuredListener[] = [];
  readonly #borrowers = new Map<string, (tls: ServerTls) => void>();
  readonly #followers: (() => void)[] = [];
  #timer: Timer | undefined;
  #state: () => Immutable<ClusterState> = newClusterState;

  constructor(world: World, parts: SecurityParts) {
    this.#world = world;
    this.#parts = parts;
    this.#expiries = new ExpiryWarnings(world);
    const tokenKey = parts.config.static.get('delegation.token.secret.key');
    this.credentials = new Credentials(world, () => this.#state(), tokenKey);
    this.outgoing = new Outgoing(world, parts);
    parts.config.onChange(() => {
      this.#settings.clear();
      this.#renewKeys();
    });
    parts.config.addCheck((values) => this.#checkKeys(values));
    parts.config.addCheck((values) => this.#checkLogins(values));
  }

  /** By listener name. Throws `ConfigError`, before any listener is opened. */
  ofAll(endpoints: readonly Endpoint[]): ReadonlyMap<string, ListenerSecurity> {
    return new Map(endpoints.map((endpoint) => [endpoint.name, this.#of(endpoint)]));
  }

  #of({ name, protocol }: Endpoint): ListenerSecurity {
    const hasTls = protocol === 'SSL' || protocol === 'SASL_SSL';
    if (hasTls) this.#protocols.set(name, protocol);
    const tls = hasTls ? this.#read(this.#settingsOf(name)) : undefined;
    if (tls !== undefined) this.#use(name, tls);
    if (protocol === 'PLAINTEXT') return { tls, gate: undefined };
    return { tls, gate: protocol === 'SSL' ? this.#certificateGate(name) : this.#saslGate(name) };
  }

  /** Tries what `ofAll` cannot see in the settings, such as a keytab. Rejects with `ConfigError`. */
  async checkMechanisms(): Promise<void> {
    for (const [listener, mechanisms] of this.#mechanisms)
      await checkAll(listener, mechanisms.values());
  }

  /** Sets the source of users and tokens; before that there are none. */
  useState(state: () => Immutable<ClusterState>): void {
    this.#state = state;
  }

  start(listeners: readonly SecuredListener[]): void {
    this.#listeners = listeners;
    for (const keys of this.#keySets) keys.start();
    if (this.#keys.size > 0) this.#watchFiles();
  }

  stop(): void {
    this.#timer?.cancel();
    for (const keys of this.#keySets) keys.stop();
  }

  /** The same object until the keys are renewed. */
  tlsOf(listener: string): ServerTls | undefined {
    return this.#tls.get(listener);
  }

  /** For the one other port that uses the keys of this listener. */
  onRenewal(listener: string, use: (tls: ServerTls) => void): void {
    this.#borrowers.set(listener, use);
  }

  /** For the services of the node, whose clients have a copy of the keys. */
  onAnyRenewal(follow: () => void): void {
    this.#followers.push(follow);
  }

  /** `undefined` if the listener takes no tokens. */
  subjectClaimOf(listener: string): string | undefined {
    return this.#mechanisms.get(listener)?.get('OAUTHBEARER')?.subjectClaim;
  }

  /** Who a client of the listener would be with this login and this verified certificate. */
  async identify(
    listener: string,
    login: Login | undefined,
    certificate: Uint8Array | undefined,
  ): Promise<{ principal: string; expiresAtMs?: number | undefined } | undefined> {
    const needsCertificate = this.#tls.get(listener)?.clientCertificate === 'required';
    if (needsCertificate && certificate === undefined) return undefined;
    const mechanisms = this.#mechanisms.get(listener);
    if (mechanisms === undefined) {
      const principal = principalOf(certificate, this.#mappingOf(listener));
      return principal === undefined ? undefined : { principal };
    }
    const identity = login && (await logIn(login, mechanisms, this.credentials));
    return identity && { principal: `User:${identity.name}`, expiresAtMs: identity.expiresAtMs };
  }

  #settingsOf(listener: string): ListenerSettings {
    let settings = this.#settings.get(listener);
    if (settings === undefined) {
      settings = new ListenerSettings(this.#parts.config.values, listener, this.#parts.readFile);
      this.#settings.set(listener, settings);
    }
    return settings;
  }

  #read(settings: ListenerSettings): ServerTls {
    const hasSasl = this.#protocols.get(settings.listener) === 'SASL_SSL';
    return listenerTls(settings, { hasSasl, readFile: this.#parts.readFile });
  }

  #use(listener: string, tls: ServerTls): void {
    this.#keys.set(listener, keyText(tls));
    if (tls.identity === undefined) return;
    this.#tls.set(listener, tls);
    this.counts.keysExpireAt(listener, expiryMsOf(tls.identity));
    const file = this.#settingsOf(listener).get('ssl.keystore.location');
    this.#expiries.watch(listener, tls.identity, file);
  }

  #mappingOf(listener: string): PrincipalMapping {
    return new PrincipalMapping(this.#settingsOf(listener).get('ssl.principal.mapping.rules'));
  }

  #certificateGate(listener: string): (connection: ClientConnection) => Gate {
    const mapping = this.#mappingOf(listener);
    const onKnown = (connection: ClientConnection, reason: string | undefined): void => {
      const type = reason === undefined ? 'succeeded' : 'failed';
      this.#authenticated(connection, {
        type,
        mechanism: 'SSL',
        isReauthentication: false,
        reason,
      });
    };
    return (connection) =>
      new CertificateGate(connection, { mapping, frameBytesMax: this.#frameBytesMax, onKnown });
  }

  #saslGate(listener: string): (connection: ClientConnection) => Gate {
    const mechanisms = enabledMechanisms(this.#mechanismParts(listener));
    this.#mechanisms.set(listener, mechanisms);
    return (connection) => {
      const rules = this.#rules(listener, mechanisms);
      return new Authentication(this.#world.clock, connection, rules, this.#authenticated);
    };
  }

  #mechanismParts(listener: string): MechanismParts {
    return {
      world: this.#world,
      credentials: this.credentials,
      settings: () => this.#settingsOf(listener),
      fetchText: this.#parts.fetchText,
      readFile: this.#parts.readFile,
      keep: (keys) => this.#keySets.push(keys),
    };
  }

  readonly #authenticated = (connection: ClientConnection, result: AuthenticationResult): void => {
    this.counts.count(connection, result);
    this.onAuthentication?.(connection, result);
  };

  #rules(listener: string, mechanisms: AuthenticationRules['mechanisms']): AuthenticationRules {
    const { values } = this.#parts.config;
    const idleMs = values.get('connections.max.idle.ms');
    return {
      mechanisms,
      bytesMax: this.#settingsOf(listener).get('sasl.server.max.receive.size'),
      frameBytesMax: this.#frameBytesMax,
      timeMsMax: idleMs < 0 ? AUTHENTICATION_MS_MAX : Math.min(AUTHENTICATION_MS_MAX, idleMs),
      failureDelayMs: () => this.#parts.config.get('connection.failed.authentication.delay.ms'),
      sessionMsMax: (mechanism) => this.#settingsOf(listener).sessionMsMax(mechanism),
    };
  }

  get #frameBytesMax(): number {
    return this.#parts.config.get('socket.request.max.bytes');
  }

  /** After a change, each listener must still have valid keys, with the same names. */
  #checkKeys(values: BrokerValues): void {
    for (const name of this.#tls.keys()) {
      try {
        this.#readRenewed(new ListenerSettings(values, name, this.#parts.readFile));
      } catch (error) {
        // Files that are known to be wrong must not block changes of other settings.
        if (reasonOf(error) !== this.counts.refusals.get(name)) throw error;
      }
    }
  }

  /** A wrong login or rule would lock out every client, so a change must pass the checks of a start. */
  async #checkLogins(values: BrokerValues): Promise<void> {
    for (const [listener, mechanisms] of this.#mechanisms) {
      const changed = new ListenerSettings(values, listener, this.#parts.readFile);
      // A keytab that is missing now must not block changes of other settings.
      if (changed.saslText === this.#settingsOf(listener).saslText) continue;
      await tryMechanisms([...mechanisms.keys()], changed, this.#mechanismParts(listener));
    }
  }

  #readRenewed(settings: ListenerSettings): ServerTls {
    const { advertisedBrokerEndpoints, advertisedControllerEndpoints } = this.#parts.config.values;
    const endpoint = [...advertisedBrokerEndpoints, ...advertisedControllerEndpoints].find(
      ({ name }) => name === settings.listener,
    );
    const occasion = {
      settings,
      nowMs: this.#world.clock.nowMs(),
      host: endpoint?.host || undefined,
    };
    const before = this.#tls.get(settings.listener);
    const tls = this.#read(settings);
    if (before?.identity && tls.identity) checkRenewal(before.identity, tls.identity, occasion);
    const { interBroker, controllerListenerNames } = this.#parts.config.values;
    if (before && [interBroker.name, ...controllerListenerNames].includes(settings.listener))
      checkStillTrusted(before, tls);
    return tls;
  }

  /** If the new keys are invalid, the listener keeps the old ones. */
  #renewKeys(): void {
    const { refusals } = this.counts;
    for (const listener of this.#listeners) {
      const before = this.#keys.get(listener.name);
      if (before === undefined) continue;
      try {
        const tls = this.#readRenewed(this.#settingsOf(listener.name));
        if (keyText(tls) !== before) {
          listener.setTls(tls);
          this.#use(listener.name, tls);
          this.#borrowers.get(listener.name)?.(tls);
          for (const follow of this.#followers) follow();
          this.#world.report.info('reloaded TLS keys', { listener: listener.name });
        }
        refusals.delete(listener.name);
      } catch (error) {
        const reason = reasonOf(error);
        if (reason === refusals.get(listener.name)) continue;
        refusals.set(listener.name, reason);
        this.#world.report.error('cannot reload TLS keys', { listener: listener.name, reason });
      }
    }
  }

  #watchFiles(): void {
    let before = this.#fileTimes();
    const check = (): void => {
      const now = this.#fileTimes();
      // A refused certificate may have become valid.
      if (now !== before || this.counts.refusals.size > 0) {
        before = now;
        this.#renewKeys();
      }
      this.#expiries.check();
      this.#timer = this.#world.clock.after(FILE_CHECK_MS, check);
    };
    this.#expiries.check();
    this.#timer = this.#world.clock.after(FILE_CHECK_MS, check);
  }

  /**
   * The contents of the files, because their modification times may not change when they are replaced.
   */
  #fileTimes(): string {
    const paths = [...this.#keys.keys()].flatMap((name) => storePaths(this.#settingsOf(name)));
    return paths.map((path) => this.#contentOf(path)).join('\n');
  }

  #contentOf(path: string): string {
    try {
      return Buffer.from(this.#parts.readFile(path) ?? []).toString('base64');
    } catch (error) {
      if (error instanceof ConfigError) throw error;
      return '';
    }
  }
}

function reasonOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

function keyText({ identity, trust }: ServerTls): string {
  return [identity?.key, identity?.certificates, ...(trust ?? [])].join('\n');
}
