/** The child process that `launcher.ts` starts. */
import { HttpServer } from '@odradek/rest';
import { serveParent } from '@odradek/rest/child-service';
import { renewKeys, type TlsOptions } from '@odradek/world';
import { listenerOptions } from '../base/limits.ts';
import type { AuditEvent, GatewayOptions } from '../base/options.ts';
import { Gateway } from '../gateway.ts';

export interface GatewayMessages {
  readonly start: GatewayOptions;
  /** Renewed keys. */
  readonly update: TlsOptions | undefined;
  readonly event: AuditEvent;
  readonly question: 'peers' | 'secret';
  readonly answer: readonly string[];
}

serveParent<GatewayMessages>((options, node) => {
  const gateway = new Gateway(options, {
    report: node.report,
    peers: () => node.ask('peers'),
    secret: async () => (await node.ask('secret')).join(),
    audit: (event) => node.tell(event),
  });
  const server = new HttpServer(
    { ...node, ...listenerOptions, load: async () => gateway },
    node.port,
  );
  return {
    connectionsMax: listenerOptions.connectionsMax,
    keepsPriority: true,
    accept: (socket) => server.accept(socket),
    update(tls) {
      const { client, registry, sql, peerTls } = options;
      for (const each of [client.tls, registry?.tls, sql?.tls, peerTls]) renewKeys(each, tls);
    },
    stop: () => gateway.stop(),
  };
});
