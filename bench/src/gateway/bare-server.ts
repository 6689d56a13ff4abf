/** The floor for a gateway: it parses each body, and answers as if it had written a record. */
import { createServer } from 'node:http';

createServer((request, response) => {
  const chunks: Buffer[] = [];
  request
    .on('data', (chunk: Buffer) => chunks.push(chunk))
    .on('end', () => {
      const { records = [] } = JSON.parse(Buffer.concat(chunks).toString() || '{}');
      const offsets = records.map((_: unknown, offset: number) => ({ partition: 0, offset }));
      response.setHeader('content-type', 'application/json').end(JSON.stringify({ offsets }));
    });
}).listen(Number(process.argv[2]), '127.0.0.1');
