/** The child process that `launcher.ts` starts. */
import assert from 'node:assert/strict';
import { HttpServer } from '@odradek/rest';
import { serveParent } from '@odradek/rest/child-service';
import { renewKeys, type TlsOptions } from '@odradek/world';
import { listenerOptions } from '../base/limits.ts';
import type { AuditEvent, GatewayOptions, KeyPage, KeyPosition } from '../base/options.ts';
import { Gateway } from '../gateway.ts';

/** The node does these with its own identity, which this process never gets. */
export type KeyQuestion =
  | { readonly type: 'append'; readonly line: string }
  | { readonly type: 'read'; readonly from: KeyPosition };

export interface GatewayMessages {
  readonly start: GatewayOptions;
  /** Renewed keys. */
  readonly update: TlsOptions | undefined;
  readonly event: AuditEvent;
  readonly question: 'peers' | 'secret' | KeyQuestion;
  readonly answer: readonly string[] | KeyPage;
}

serveParent<GatewayMessages>((options, node) => {
  const textsOf = async (question: GatewayMessages['question']): Promise<readonly string[]> => {
    const answer = await node.ask(question);
    assert.ok(!('lines' in answer), 'only a read is answered with a page');
    return answer;
  };
  const gateway = new Gateway(options, {
    report: node.report,
    peers: () => textsOf('peers'),
    secret: async () => (await textsOf('secret')).join(),
    audit: (event) => node.tell(event),
    keyLog: {
      append: async (line) => void (await textsOf({ type: 'append', line })),
      async read(from) {
        const answer = await node.ask({ type: 'read', from });
        assert.ok('lines' in answer, 'a read is answered with a page');
        return answer;
      },
      // The node closes its connections when this process has ended.
      close: () => Promise.resolve(),
    },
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
