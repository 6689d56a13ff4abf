/**
 * Parses the addresses of the quorum: `1@host:9093` for a voter of a static quorum, and `host:9093` for
 * a bootstrap server. Names are not resolved.
 */
import { ConfigError } from './config-error.ts';

interface HostAndPort {
  readonly host: string;
  readonly port: number;
}

interface Voter extends HostAndPort {
  readonly id: number;
}

const VOTERS = 'controller.quorum.voters';
const SERVERS = 'controller.quorum.bootstrap.servers';
const MOVED = 'controller.quorum.moved.addresses';
const PORT_MAX = 65535;
const hostAndPort = /^(?:[0-9a-zA-Z\-%._]*:\/\/)?\[?([0-9a-zA-Z\-%._:]*)\]?:([0-9]+)$/;

/** Allows letters, digits and the punctuation of host names and IPv6 addresses. */
export function isHostPattern(host: string): boolean {
  return /^[0-9a-zA-Z\-%._:]*$/.test(host);
}

/** `undefined` if the format is different. Throws `ConfigError` if the port is too large. */
function parseHostAndPort(text: string): HostAndPort | undefined {
  const parts = hostAndPort.exec(text);
  const [, host, port] = parts ?? [];
  if (host === undefined || port === undefined) return undefined;
  if (Number(port) > PORT_MAX) throw new ConfigError(`port out of range:${port}`);
  return { host, port: Number(port) };
}

/** Throws `ConfigError`. If an id occurs twice, the last address applies, as in Kafka. */
export function parseVoters(entries: readonly string[]): Map<number, Voter> {
  const form = 'Each entry should be in the form `{id}@{host}:{port}`.';
  const result = new Map<number, Voter>();
  for (const entry of entries) {
    const parts = entry.split('@');
    const [idText = '', address] = parts;
    if (parts.length !== 2 || address === undefined || address === '') {
      throw new ConfigError(`Invalid configuration value for ${VOTERS}. ${form}`);
    }
    if (!/^[+-]?[0-9]{1,10}$/.test(idText)) {
      throw new ConfigError(`Failed to parse voter ID as an integer from ${idText}`);
    }
    const parsed = parseHostAndPort(address);
    if (parsed === undefined) {
      const entryOf = `from entry ${entry} for the configuration ${VOTERS}`;
      throw new ConfigError(`Failed to parse host name ${entryOf}. ${form}`);
    }
    const id = Number(idText);
    result.set(id, { id, ...parsed });
  }
  return result;
}

/** Throws `ConfigError`. */
export function parseBootstrapServer(entry: string): HostAndPort {
  const parsed = parseHostAndPort(entry);
  if (parsed !== undefined) return parsed;
  const form = 'Each entry should be in the form "{host}:{port}"';
  const entryOf = `from ${entry} for the configuration ${SERVERS}`;
  throw new ConfigError(`Failed to parse host name ${entryOf}. ${form}`);
}

/** The new addresses by the old `host:port`. Throws `ConfigError`. */
export function parseMovedAddresses(entries: readonly string[]): Map<string, HostAndPort> {
  const moved = new Map<string, HostAndPort>();
  for (const entry of entries) {
    const [from, to, ...rest] = entry.split('=').map((text) => parseHostAndPort(text.trim()));
    if (from === undefined || to === undefined || rest.length > 0)
      throw new ConfigError(`${MOVED}: ${entry} is not of the form OLDHOST:PORT=NEWHOST:PORT`);
    moved.set(`${from.host}:${from.port}`, to);
  }
  // Once the log has the new addresses, they would be replaced again.
  const reused = moved.values().find(({ host, port }) => moved.has(`${host}:${port}`));
  if (reused === undefined) return moved;
  throw new ConfigError(
    `${MOVED}: ${reused.host}:${reused.port} is both an old and a new address; move the controllers to unused addresses first, and from there in a second step`,
  );
}
