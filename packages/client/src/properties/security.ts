/**
 * Converts Kafka's security configs (`security.protocol`, `ssl.*`, `sasl.*`) to the client's
 * options.
 *
 * Spec: Kafka's documentation of client configs; KIP-651 (PEM).
 */

import { readBytesIfThere } from '@odradek/world/node';
import { clientTls } from '../credentials/index.ts';
import { PropertyError } from '../errors/errors.ts';
import type { ClientOptions, TlsSettings } from '../index.ts';
import { isForeignClass, saslOf } from './sasl.ts';

type ClientSettings = ReadonlyMap<string, string>;

const protocols = ['PLAINTEXT', 'SSL', 'SASL_PLAINTEXT', 'SASL_SSL'];

export function isSecurityProperty(name: string): boolean {
  return /^(security\.protocol$|ssl\.|sasl\.)/.test(name);
}

/** Throws a `PropertyError`. */
export function clientSecurity(settings: ClientSettings): Partial<ClientOptions> {
  const protocol = (settings.get('security.protocol') ?? 'PLAINTEXT').toUpperCase();
  if (!protocols.includes(protocol)) {
    throw new PropertyError(
      `security.protocol=${protocol}: must be one of ${protocols.join(', ')}`,
    );
  }
  try {
    return {
      ...(protocol.endsWith('SSL') ? { tls: tlsOf(settings) } : {}),
      ...(protocol.startsWith('SASL') ? { sasl: saslOf(settings, readBytesIfThere) } : {}),
    };
  } catch (error) {
    const why = error instanceof Error ? error.message : String(error);
    throw new PropertyError(`invalid security configs: ${why}`);
  }
}

/** A custom engine that takes its keys from the usual settings only adds something, such as reloading. */
function tlsOf(settings: ClientSettings): TlsSettings {
  const tls = clientTls(settings, readBytesIfThere);
  const engine = settings.get('ssl.engine.factory.class');
  if (isForeignClass(engine) && tls.trust === undefined && tls.identity === undefined) {
    throw new PropertyError(
      `ssl.engine.factory.class=${engine} is a Java class, which cannot be loaded. Name the certificates in ssl.truststore.* and ssl.keystore.*`,
    );
  }
  return tls;
}
