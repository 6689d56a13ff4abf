/**
 * The security settings of a listener and of its mechanisms. The value for a mechanism takes precedence
 * over that of the listener, and that over the value for the whole node.
 *
 * Spec: KIP-103, KIP-226 (`listener.name.<listener>.<mechanism>.…`), KIP-85 (logins).
 */

import type { ValueOf } from '@odradek/world/settings';
import type { BrokerConfigName, brokerConfigs } from '../config/broker-configs/all.ts';
import type { BrokerValues } from '../config/broker-values.ts';
import { ConfigError } from '../config/config-error.ts';
import { listenerPrefix } from '../config/listeners.ts';
import {
  isKerberosLogin,
  type JaasEntry,
  loginOf,
  loginsIn,
  parseJaas,
  type ReadFile,
} from './credential-readers.ts';

export class ListenerSettings {
  readonly listener: string;
  readonly #values: BrokerValues;
  readonly #readFile: ReadFile;
  readonly #mechanism: string | undefined;
  #fromFile: readonly JaasEntry[] | undefined;

  constructor(values: BrokerValues, listener: string, readFile: ReadFile, mechanism?: string) {
    this.#values = values;
    this.listener = listener;
    this.#readFile = readFile;
    this.#mechanism = mechanism;
  }

  /** The settings of one mechanism, whose own values take precedence. */
  of(mechanism: string): ListenerSettings {
    return new ListenerSettings(this.#values, this.listener, this.#readFile, mechanism);
  }

  get<Name extends BrokerConfigName>(name: Name): ValueOf<(typeof brokerConfigs)[Name]> {
    return this.#values.getFor(this.listener, name, this.#mechanism);
  }

  /** The unparsed value, also of client settings; `undefined` if it is not set. */
  text(name: string): string | undefined {
    const { texts } = this.#values;
    const prefix = listenerPrefix(this.listener);
    const own = this.#mechanism && texts.get(`${prefix}${this.#mechanism.toLowerCase()}.${name}`);
    return own ?? texts.get(prefix + name) ?? texts.get(name);
  }

  /** The value that was set for this listener only. */
  own(name: BrokerConfigName): string | undefined {
    return this.#values.texts.get(listenerPrefix(this.listener) + name);
  }

  /** All SASL settings that apply, as one text for comparison. */
  get saslText(): string {
    const prefix = listenerPrefix(this.listener);
    const applies = (name: string): boolean =>
      name.startsWith('sasl.') || (name.startsWith(prefix) && name.includes('.sasl.'));
    return JSON.stringify(
      [...this.#values.texts]
        .filter(([name]) => applies(name))
        .map(String)
        .sort(),
    );
  }

  get mechanisms(): readonly string[] {
    return this.get('sasl.enabled.mechanisms');
  }

  /**
   * The logins of a mechanism, from its own setting or from Java's login file. The setting for the whole
   * node applies as well, which Kafka uses only for its own clients: with a single mechanism the
   * listener need not be named again. Throws `ConfigError`.
   */
  logins(mechanism: string): readonly JaasEntry[] {
    const name = `${listenerPrefix(this.listener)}${mechanism.toLowerCase()}.sasl.jaas.config`;
    const own = this.#values.texts.get(name);
    if (own !== undefined) return parseJaas(own);
    this.#fromFile ??= this.#loginFile();
    if (this.#fromFile.length > 0) return this.#fromFile;
    const text = this.get('sasl.jaas.config');
    return text === null ? [] : parseJaas(text);
  }

  /** The login for this mechanism. Throws `ConfigError`. */
  login(mechanism: string): JaasEntry | undefined {
    return loginOf(this.logins(mechanism), mechanism);
  }

  /** `chosenBy` is the setting that has chosen GSSAPI, perhaps only by default. Throws `ConfigError`. */
  kerberosEntry(chosenBy: string): JaasEntry {
    const login = this.login('GSSAPI');
    if (isKerberosLogin(login)) return login;
    throw new ConfigError(
      `Listener ${this.listener} uses GSSAPI (Kerberos), the default of ${chosenBy}, and has no login with ` +
        `Krb5LoginModule. Set ${listenerPrefix(this.listener)}gssapi.sasl.jaas.config, or choose PLAIN, ` +
        'SCRAM-SHA-256, SCRAM-SHA-512 or OAUTHBEARER',
    );
  }

  #loginFile(): readonly JaasEntry[] {
    const path = this.#values.get('java.security.auth.login.config');
    if (path === null) return [];
    const names = [`${this.listener.toLowerCase()}.KafkaServer`, 'KafkaServer'];
    return loginsIn(path, names, this.#readFile);
  }

  /** The longest session; 0 means no limit. */
  sessionMsMax(mechanism: string): number {
    return this.of(mechanism).get('connections.max.reauth.ms');
  }
}
