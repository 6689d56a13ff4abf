/** A queue of Odradek and one of BullMQ behind one interface, each used as its manual advises. */
export type SystemName = 'odradek' | 'bullmq';

export interface Payload {
  readonly n: number;
  readonly to: string;
  readonly subject: string;
}

interface System {
  add(data: Payload): Promise<unknown>;
  addAll(all: readonly Payload[]): Promise<unknown>;
  work(handler: (data: Payload) => void, concurrency: number): Promise<unknown>;
}

export function payloadOf(n: number): Payload {
  return { n, to: `customer-${n}@example.com`, subject: 'Your order is on its way' };
}

/** Each loads only its own library. The process ends without closing it. */
export const systems: Record<SystemName, (port: number, queue: string) => Promise<System>> = {
  async odradek(port, name) {
    const { Client } = await import('@odradek/client');
    const { Queue } = await import('@odradek/client/jobs');
    const queue = new Queue<Payload>(new Client({ bootstrapServers: `127.0.0.1:${port}` }), name);
    return {
      add: (data) => queue.add(data),
      addAll: (all) => queue.addAll(all.map((data) => ({ data }))),
      work: (handler, concurrency) => queue.work(async (job) => handler(job.data), { concurrency }),
    };
  },
  async bullmq(port, name) {
    const { Queue, Worker } = await import('bullmq');
    const connection = { host: '127.0.0.1', port };
    // Keeping completed jobs would cost it more.
    const queue = new Queue(name, { connection, defaultJobOptions: { removeOnComplete: true } });
    return {
      add: (data) => queue.add('mail', data),
      addAll: (all) => queue.addBulk(all.map((data) => ({ name: 'mail', data }))),
      work: (handler, concurrency) =>
        new Worker<Payload>(name, async (job) => handler(job.data), {
          connection,
          concurrency,
        }).waitUntilReady(),
    };
  },
};
