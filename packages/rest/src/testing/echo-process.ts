/** A service for tests. It answers a connection with what its process knows, and is idle at once. */
import { NodeClock } from '@odradek/world/node';
import { serveParent } from '../child-service.ts';

export interface EchoMessages {
  readonly start: string;
  readonly update: string;
  readonly event: 'stopped';
  readonly answer: string;
}

serveParent<EchoMessages>((start, parent) => {
  let latest = start;
  return {
    async accept(socket) {
      const answer = await parent.ask().catch((error: Error) => error.message);
      const known = latest === 'time' ? new NodeClock().nowMs() : latest;
      socket.resume().end(`${process.pid} ${known} ${answer}`);
    },
    update(update) {
      latest = update;
    },
    isBusy: () => latest !== 'idle',
    stop: async () => parent.tell('stopped'),
  };
}, 1);
