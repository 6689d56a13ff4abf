/** What a node tells the controller about itself when it registers. Spec: KIP-631, KIP-966. */
import type { EndPoint, Outcome, SupportedFeature } from '@odradek/machines/cluster';
import type { Endpoint, SecurityProtocol } from '../config/listeners.ts';

const protocolNumber: Readonly<Record<SecurityProtocol, number>> = {
  PLAINTEXT: 0,
  SSL: 1,
  SASL_PLAINTEXT: 2,
  SASL_SSL: 3,
};

export interface NodeIdentity {
  readonly nodeId: number;
  readonly rack: string | null;
  /** The ids of the usable log directories. */
  readonly logDirs: readonly string[];
  /** The ids of cordoned directories, as currently configured. */
  readonly cordonedLogDirs: readonly string[];
  /** From the file that a clean shutdown leaves; −1 if there is none. */
  readonly previousBrokerEpoch: number;
  readonly features: readonly SupportedFeature[];
}

/** The cluster has refused the registration. */
export class RegistrationRefused extends Error {
  constructor({ errorCode, errorMessage }: Outcome) {
    super(`registration refused: ${errorMessage ?? `error ${errorCode}`}`);
    this.name = 'RegistrationRefused';
  }
}

/** The listeners as in metadata records. A listener on all interfaces must have an advertised name. */
export function endPointsOf(endpoints: readonly Endpoint[]): EndPoint[] {
  return endpoints.map(({ name, host, port, protocol }) => ({
    name,
    host: host ?? 'localhost',
    port,
    securityProtocol: protocolNumber[protocol],
  }));
}
