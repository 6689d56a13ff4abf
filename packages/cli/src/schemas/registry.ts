/** Connects to a schema registry, by the config names of Confluent's clients. */

import { RegistryClient, type RegistryClientOptions } from '@odradek/client/schema-registry';
import { registrySecurity } from '@odradek/operations/schemas';
import { type ConnectionChoice, settingsOf } from '../connecting/client.ts';
import type { Context } from '../process/context.ts';
import { UsageMistake } from '../process/failure.ts';
import { REGISTRY_URL_DEFAULT } from './options.ts';

export interface RegistryChoice extends ConnectionChoice {
  readonly registry?: string | undefined;
}

const PREFIX = 'schema.registry.';

export function openRegistry(
  choice: RegistryChoice,
  { signal }: Context,
  patience: Pick<RegistryClientOptions, 'retries' | 'requestTimeoutMs'> = { retries: 2 },
): RegistryClient {
  const url = registryUrl(choice);
  if (url === undefined)
    throw new UsageMistake(
      'the schema registry of this cluster is unknown: use --registry or schema.registry.url',
    );
  // The passwords of the default profile are only for its own registry.
  const isElsewhere =
    choice.registry !== undefined && url !== settingsOf(choice).get(`${PREFIX}url`);
  const all = settingsOf(isElsewhere ? { ...choice, 'bootstrap-server': url } : choice);
  return new RegistryClient({ url, ...registrySecurity(all), ...patience, signal });
}

/** The default registry belongs to the default broker: its ids mean nothing in another cluster. */
export function registryUrl(choice: RegistryChoice): string | undefined {
  const settings = settingsOf(choice);
  const servers = choice['bootstrap-server'] ?? settings.get('bootstrap.servers');
  const isLocal = servers === undefined || /^(localhost|127\.0\.0\.1):9092\b/.test(servers);
  return (
    choice.registry ?? settings.get(`${PREFIX}url`) ?? (isLocal ? REGISTRY_URL_DEFAULT : undefined)
  );
}

/** Splits `orders-value@3`. */
export function subjectAndVersion(text: string): {
  subject: string;
  version: number | 'latest' | undefined;
} {
  const [, subject = text, version] = /^(.+)@(\d+|latest)$/.exec(text) ?? [];
  return {
    subject,
    version: version === undefined || version === 'latest' ? version : Number(version),
  };
}
