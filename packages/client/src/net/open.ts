/**
 * Opens a connection to a broker: connects, negotiates API versions, and authenticates. It
 * authenticates again before the session expires.
 *
 * Spec: KIP-511, KIP-1242. If the broker does not support our version of ApiVersions, version 0 is tried,
 * which all brokers support.
 */

import { decode, errorCode, MalformedMessage } from '@odradek/wire';
import type { ApiVersionsResponse } from '@odradek/wire/definitions';
import * as wire from '@odradek/wire/definitions';
import type { Address, Connection, World } from '@odradek/world';
import { NetworkError } from '@odradek/world';
import { ConnectionError, checkCode, ProtocolError } from '../errors/errors.ts';
import type { SaslSettings } from '../security/options.ts';
import { servedVersions } from './api-versions.ts';
import { authenticate } from './authenticate.ts';
import { BrokerConnection, type ConnectionOptions } from './connection.ts';
import { connectionFailure } from './failures.ts';

const SOFTWARE = { clientSoftwareName: 'odradek', clientSoftwareVersion: '0.5.0' };
/** The response header of ApiVersions is only the correlation id. */
const BODY_AT = 4;

/** The broker that the client expects at an address. */
export interface ExpectedBroker {
  readonly clusterId: string;
  readonly nodeId: number;
}

/** The first version of ApiVersions in which a broker compares itself with the expected one. */
export const CHECKING_VERSION = 5;

/** `onConnected` gets the connection before the broker has answered, so that the wait can be ended. */
export async function openConnection(
  world: World,
  address: Address,
  options: ConnectionOptions & { readonly expected?: ExpectedBroker | undefined },
  onConnected?: (connection: BrokerConnection) => void,
): Promise<BrokerConnection> {
  const transport = await connect(world, address, options);
  const connection = new BrokerConnection(world, transport, address, options);
  try {
    onConnected?.(connection);
    const answer = await askVersions(connection, options.connectTimeoutMs, options.expected);
    connection.versions = servedVersions(answer.apiKeys);
    connection.features = new Map(
      answer.finalizedFeatures.map(({ name, maxVersionLevel }) => [name, maxVersionLevel]),
    );
    if (options.sasl !== undefined) await authenticated(world, connection, options.sasl, options);
    return connection;
  } catch (error) {
    connection.destroy();
    if (isSilentEnd(error) && options.tls === undefined) {
      const message = `${error.message} before any answer, as happens with TLS listeners, at a site that is not active, and at a broker's limit of connections or open files`;
      throw new ConnectionError(message, error);
    }
    if (!(error instanceof MalformedMessage)) throw error;
    throw new ProtocolError(
      `${address.host}:${address.port} does not respond like a Kafka broker`,
      error,
    );
  }
}

/** Whether the other side closed the connection without an answer. */
function isSilentEnd(error: unknown): error is ConnectionError {
  return error instanceof ConnectionError && error.cause === undefined;
}

/** The client authenticates again after 85% to 95% of the session lifetime, like Java's. */
const SESSION_PART_MIN = 0.85;
const SESSION_PART_SPREAD = 0.1;

async function authenticated(
  world: World,
  connection: BrokerConnection,
  sasl: SaslSettings,
  options: ConnectionOptions,
): Promise<void> {
  const timeoutMs = options.authenticationTimeoutMs ?? options.connectTimeoutMs;
  const sessionMs = await authenticate(world, connection, sasl, timeoutMs);
  if (sessionMs <= 0) return;
  const part = SESSION_PART_MIN + SESSION_PART_SPREAD * world.random.fraction();
  const timer = world.clock.after(sessionMs * part, () => {
    if (!connection.isOpen) return;
    void connection.exclusively(() => authenticated(world, connection, sasl, options));
  });
  connection.onClosed(() => timer.cancel());
}

async function connect(
  world: World,
  address: Address,
  { connectTimeoutMs, tls }: ConnectionOptions,
): Promise<Connection> {
  const { checkServerName = true, serverName: expected = address.host, ...security } = tls ?? {};
  const serverName = checkServerName ? expected : undefined;
  try {
    return await world.network.connect(address, {
      timeoutMs: connectTimeoutMs,
      tls: tls === undefined ? undefined : { ...security, serverName, announcedName: expected },
    });
  } catch (error) {
    if (!(error instanceof NetworkError)) throw error;
    const message = `cannot connect to ${address.host}:${address.port}`;
    const isPlain = tls !== undefined && error.code === 'ECONNRESET';
    const hint = isPlain
      ? ' (it closed the connection during the TLS handshake, as happens with listeners without TLS)'
      : '';
    throw connectionFailure(`${message}${hint}`, error);
  }
}

async function askVersions(
  connection: BrokerConnection,
  timeoutMs: number,
  expected: ExpectedBroker | undefined,
): Promise<ApiVersionsResponse> {
  // Later versions only add the check, and would cost a round trip with older brokers.
  const highest = expected === undefined ? CHECKING_VERSION - 1 : CHECKING_VERSION;
  const ask = (version: number): Promise<Buffer> =>
    new Promise((receive, fail) => {
      const body = { ...SOFTWARE, ...expected };
      connection.askFrame(wire.apiVersions, version, body, { timeoutMs }, { receive, fail });
    });
  let version = highest;
  let frame = await ask(version);
  if (codeOf(frame) === errorCode.UNSUPPORTED_VERSION) {
    version = 0;
    const known = decode(wire.apiVersions.response, 0, frame, BODY_AT).apiKeys;
    const own = known.find((api) => api.apiKey === wire.apiVersions.request.apiKey);
    if (own !== undefined) version = Math.min(own.maxVersion, highest);
    frame = await ask(version);
  }
  checkCode(codeOf(frame), `asking ${connection.address.host} for its API versions`);
  return decode(wire.apiVersions.response, version, frame, BODY_AT);
}

/** The error code is the first field in every version. */
function codeOf(frame: Buffer): number {
  return frame.length < BODY_AT + 2 ? errorCode.CORRUPT_MESSAGE : frame.readInt16BE(BODY_AT);
}
