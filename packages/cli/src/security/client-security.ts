import { clientSecurity as read } from '@odradek/broker/client-security';
import { ConfigError } from '@odradek/broker/security';
import type { NodeClientOptions } from '@odradek/client';
import { CommandFailure } from '../process/failure.ts';

/** The client's options for `security.protocol`, `ssl.*` and `sasl.*`. Throws a `CommandFailure`. */
export function clientSecurity(settings: ReadonlyMap<string, string>): Partial<NodeClientOptions> {
  try {
    return read(settings);
  } catch (error) {
    throw error instanceof ConfigError ? new CommandFailure(error.message) : error;
  }
}
