/** A worker with the properties of its argument, which is JSON. */
import { startWorker } from '@odradek/connect/worker';
import { connectors } from '@odradek/connectors';

await startWorker({ properties: JSON.parse(process.argv[2] ?? ''), plugins: connectors });
