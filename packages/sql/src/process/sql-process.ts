/** The child process that `launcher.ts` starts. */
import type { SaslSettings } from '@odradek/client';
import { serveParent } from '@odradek/rest/child-service';
import { renewKeys, Sampler, type TlsOptions } from '@odradek/world';
import { NodeClock } from '@odradek/world/node';
import type { ViewStatus } from '../model/view-status.ts';
import type { AuditEvent, SqlOptions } from '../service/options.ts';
import { SqlService } from '../service/service.ts';
import { SharedPort } from './shared-port.ts';

type TokenLogin = Extract<SaslSettings, { token: unknown }>;

export interface SqlMessages {
  /** A function cannot be copied, so if the node logs in with tokens, it is asked for each. */
  readonly start: { options: SqlOptions; usesTokens: boolean };
  /** Renewed keys, or a request for the event `statuses`. */
  readonly update: { own: TlsOptions | undefined; ofUsers: TlsOptions | undefined } | 'measure';
  readonly event:
    | { type: 'audit'; event: AuditEvent }
    | { type: 'views'; hasViews: boolean }
    | { type: 'statuses'; views: readonly ViewStatus[] | undefined };
  readonly answer: Awaited<ReturnType<TokenLogin['token']>>;
}

serveParent<SqlMessages>(({ options, usesTokens }, node) => {
  const sasl: TokenLogin = { mechanism: 'OAUTHBEARER', token: node.ask };
  const client = usesTokens ? { ...options.client, sasl } : options.client;
  const service = new SqlService(
    { ...options, client },
    {
      report: node.report,
      audit: (event) => node.tell({ type: 'audit', event }),
      onViews: (hasViews) => node.tell({ type: 'views', hasViews }),
    },
  );
  const port = new SharedPort(service, node);
  const sampler = new Sampler(new NodeClock(), node.report);
  const measure = async (): Promise<void> => {
    const views = await sampler.takeLater('the states of views', () => service.views());
    node.tell({ type: 'statuses', views });
  };
  return {
    accept: (socket) => port.accept(socket),
    update(update) {
      if (update === 'measure') return void measure();
      const { own, ofUsers } = update;
      renewKeys(client.tls, own);
      for (const each of [options.userClient, options.registry]) renewKeys(each?.tls, ofUsers);
      service.renewKeys();
    },
    isBusy: () => service.runsViews,
    stop: () => port.stop(),
  };
});
