/** The child process that `launcher.ts` starts. */
import { HttpServer } from '@odradek/rest';
import { serveParent } from '@odradek/rest/child-service';
import type * as messages from '@odradek/rest/service-process';
import { renewKeys, type TlsOptions } from '@odradek/world';
import { History } from '../history/history.ts';
import type { Sample } from '../history/sample.ts';
import { ConsoleService } from '../http/console-service.ts';
import type { ConsoleOptions } from '../sessions/options.ts';

/** What only the node knows. */
export interface NodeFacts {
  readonly logLines: readonly string[];
  readonly hasConnectors: boolean;
  readonly hasViews: boolean;
}

export interface ConsoleMessages {
  /** `series` is what the node has recorded so far. */
  readonly start: { options: ConsoleOptions; series: History['series'] | undefined };
  readonly update:
    | { type: 'keys'; tls: TlsOptions | undefined }
    | { type: 'sample'; sample: Sample };
  readonly event: never;
  readonly answer: NodeFacts;
}

export type ToChild = messages.ToChild<ConsoleMessages>;
export type FromChild = messages.FromChild<ConsoleMessages>;

serveParent<ConsoleMessages>(async ({ options, series }, node) => {
  const history = series && new History(series);
  const fromNode = {
    history,
    logLines: async () => (await node.ask()).logLines,
    hasConnectors: async () => (await node.ask()).hasConnectors,
    hasViews: async () => (await node.ask()).hasViews,
  };
  const service = await ConsoleService.start({ ...options, ...fromNode }, node.report);
  const server = new HttpServer({ ...node, load: async () => service }, node.port);
  return {
    accept: (socket) => server.accept(socket),
    isBusy: () => service.signedInCount > 0 || service.isMovingPartitions,
    update(update) {
      if (update.type === 'sample') history?.add(update.sample);
      else
        for (const each of [options.client, options.registry, options.connect, options.sql])
          renewKeys(each?.tls, update.tls);
    },
    stop: async () => undefined,
  };
});
