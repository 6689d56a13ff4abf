/** Gives the broker's cluster links what only this machine and the node's registry have. Loaded with the first link. */
import type { ServiceHost } from '@odradek/broker';
import { linksWith, type MakeLinks } from '@odradek/broker/links';
import { ClientError } from '@odradek/client';
import { clientProperties, clientSecurity, optionsOf } from '@odradek/client/properties';
import { RegistryClient } from '@odradek/client/schema-registry';
import { linkSetupOf } from '@odradek/operations/link-setup';
import { registrySecurity, SchemaCopy } from '@odradek/operations/schemas';
import type { ServicePlace } from '../services/service.ts';
import { userAccessOf } from './user-access.ts';

export function nodeLinks(host: ServiceHost, urls: ServicePlace['urls']): MakeLinks {
  return linksWith((link, settings) => {
    const client = {
      ...optionsOf(clientProperties, Object.fromEntries(settings)),
      ...clientSecurity(settings),
    };
    const schemas = (isWanted: (subject: string) => boolean, signal: AbortSignal) => {
      const url = settings.get('schema.registry.url') ?? '';
      const source = new RegistryClient({ url, ...registrySecurity(settings), retries: 2, signal });
      let copy: SchemaCopy | undefined;
      return async (excuses?: (subject: string) => boolean) => {
        const own = userAccessOf(host, urls).addressOf('schema.registry.listener');
        if (own === undefined)
          throw new ClientError('the broker that syncs the link has no schema.registry.listener');
        copy ??= new SchemaCopy({
          source,
          target: new RegistryClient({
            ...own,
            auth: { token: () => host.tokenOfLink(link) ?? '' },
            signal,
          }),
          isWanted,
        });
        return copy.run(excuses);
      };
    };
    return linkSetupOf(link, settings, { client, schemas });
  });
}
