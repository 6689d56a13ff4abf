/**
 * The process of one of several nodes on this machine. It starts and stops its node when the parent process says so,
 * and also stops it when the parent dies, even by `kill -9`. It forwards signals to the parent, which stops all nodes.
 */

import { NodeWithServices } from '@odradek/server';
import { NodeReport, watchOpenFiles } from '@odradek/world/node';
import type { Context } from '../process/context.ts';
import { CommandFailure } from '../process/failure.ts';
import { Interrupted } from '../process/interruption.ts';
import { letYoungGenerationGrow } from '../process/young-generation.ts';
import type { Notice, Order, StartOrder } from './process-messages.ts';
import { failureOf } from './start-failure.ts';
import { untilStopped } from './until-stopped.ts';

/** Returns the exit status. */
export async function runNodeProcess({ interruption, signal }: Context): Promise<number> {
  // Only the parent stops this process.
  interruption.allowEnding(Number.POSITIVE_INFINITY);
  for (const each of ['SIGTERM', 'SIGINT']) process.on(each, () => undefined);
  const end = new AbortController();
  signal.addEventListener('abort', () => {
    const { reason } = signal;
    const name = reason instanceof Interrupted ? reason.by : undefined;
    void tell({ type: 'signal', name });
  });
  const order = await firstOrder(end);
  if (order === undefined) return 0;
  try {
    const node = await NodeWithServices.start({
      settings: new Map(order.settings),
      report: order.report,
      signal: end.signal,
      ...order.cluster,
    });
    letYoungGenerationGrow();
    const report = new NodeReport(order.report);
    watchOpenFiles(report);
    const { listeningAddresses: listening, bootstrapServers: advertised } = node;
    await tell({ type: 'serves', listening, advertised });
    return await untilStopped(node, report, end.signal);
  } catch (error) {
    if (error instanceof Interrupted) return ended(0);
    const failure = failureOf(error);
    const advice = failure instanceof CommandFailure ? failure.advice : '';
    const message = failure instanceof Error ? failure.message : String(failure);
    await tell({ type: 'failed', message, advice });
    return ended(1);
  }
}

/** Returns `undefined` if the parent ends, or stops this process, before it sends one. */
function firstOrder(end: AbortController): Promise<StartOrder | undefined> {
  const { promise, resolve } = Promise.withResolvers<StartOrder | undefined>();
  const stop = (): void => {
    resolve(undefined);
    end.abort(new Interrupted());
  };
  process.on('message', (order: Order) => {
    if (order.type === 'start') resolve(order);
    else stop();
  });
  process.once('disconnect', stop);
  return promise;
}

/** Resolves when the message is sent, or if the parent is gone. */
function tell(notice: Notice): Promise<void> {
  const { promise, resolve } = Promise.withResolvers<void>();
  if (process.connected !== true || process.send === undefined) return Promise.resolve();
  process.send(notice, undefined, undefined, () => resolve());
  return promise;
}

/** Exits even if something is still open. */
function ended(status: number): number {
  setImmediate(() => process.exit(status));
  return status;
}
