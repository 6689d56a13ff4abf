/** An application that adds one job and runs it. */
import assert from 'node:assert/strict';
import { Client } from '@odradek/client';
import { Queue } from '@odradek/client/jobs';

const client = new Client({ bootstrapServers: process.argv[2] ?? '' });
const emails = new Queue<{ to: string }>(client, 'emails');
await emails.add({ to: 'ann@example.com' });
const sent = Promise.withResolvers<string>();
const worker = await emails.work((job) => sent.resolve(job.data.to));
assert.equal(await sent.promise, 'ann@example.com');
await worker.stop();
await client.close();
