/**
 * Counts authentications, and reports when certificates expire.
 *
 * Spec: Kafka's `kafka.server:type=socket-server-metrics`, KIP-368; the expiry is an extension.
 */

import type { MetricFamily, Sample } from '../metrics/registry.ts';
import type { ClientConnection } from '../net/connection.ts';
import type { AuthenticationResult } from './authentication-result.ts';

const kinds = {
  successful_authentication_total: 'Successful authentications.',
  failed_authentication_total: 'Failed authentications.',
  successful_reauthentication_total: 'Successful reauthentications.',
  failed_reauthentication_total: 'Failed reauthentications.',
  expired_connections_killed_total: 'Connections that were closed for not reauthenticating.',
} as const;

type Kind = keyof typeof kinds;

export class SecurityCounts {
  /** Why a listener does not use the keys that its settings name, by listener. */
  readonly refusals: Map<string, string> = new Map();
  readonly #counts = new Map<string, Map<Kind, number>>();
  readonly #expiries = new Map<string, number>();

  count(
    { listenerName }: ClientConnection,
    { type, isReauthentication }: AuthenticationResult,
  ): void {
    this.#add(listenerName, kindOf(type, isReauthentication));
  }

  keysExpireAt(listener: string, timeMs: number): void {
    this.#expiries.set(listener, timeMs);
  }

  counted(listener: string, kind: Kind): number {
    return this.#counts.get(listener)?.get(kind) ?? 0;
  }

  *families(): Generator<MetricFamily> {
    for (const [kind, help] of Object.entries(kinds) as [Kind, string][]) {
      yield {
        name: `kafka_server_socket_server_metrics_${kind}`,
        type: 'counter',
        help,
        samples: () => this.#samples(kind),
      };
    }
    const expiries = this.#expiries;
    yield {
      name: 'odradek_tls_certificate_expiry_seconds',
      type: 'gauge',
      help: 'When the certificate of a listener expires, as a Unix time.',
      *samples(): Generator<Sample> {
        for (const [listener, timeMs] of expiries) {
          yield { value: timeMs / 1000, labels: { listener } };
        }
      },
    };
    yield {
      name: 'odradek_tls_keys_refused',
      type: 'gauge',
      help: '1 if a listener has refused new TLS keys and still uses its previous keys, otherwise 0.',
      samples: () =>
        Array.from(expiries.keys(), (listener) => ({
          value: Number(this.refusals.has(listener)),
          labels: { listener },
        })),
    };
  }

  *#samples(kind: Kind): Generator<Sample> {
    for (const [listener, counts] of this.#counts) {
      yield { value: counts.get(kind) ?? 0, labels: { listener, networkProcessor: 0 } };
    }
  }

  #add(listener: string, kind: Kind): void {
    const counts = this.#counts.get(listener) ?? new Map<Kind, number>();
    this.#counts.set(listener, counts);
    counts.set(kind, (counts.get(kind) ?? 0) + 1);
  }
}

function kindOf(type: AuthenticationResult['type'], isReauthentication: boolean): Kind {
  switch (type) {
    case 'succeeded':
      return isReauthentication
        ? 'successful_reauthentication_total'
        : 'successful_authentication_total';
    case 'failed':
      return isReauthentication ? 'failed_reauthentication_total' : 'failed_authentication_total';
    case 'expired':
      return 'expired_connections_killed_total';
    default:
      return type satisfies never;
  }
}
