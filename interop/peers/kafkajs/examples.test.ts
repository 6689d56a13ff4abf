/** The guide's KafkaJS program, and those of `examples.md`, must print the same with both clients. */
import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { suite } from 'node:test';
import { pathToFileURL } from 'node:url';
import { startBroker } from '@odradek/broker';

const ours = '@odradek/client/kafkajs';
const pages = ['../../../docs/client/from-kafkajs.md', 'examples.md']
  .map((page) => readFileSync(join(import.meta.dirname, page), 'utf8'))
  .join('\n');
const examples = [...pages.matchAll(/^```ts\n(.*?)^```$/gms)].map((match) => match[1] ?? '');

/** The output of an example with its own broker. */
async function printedBy(example: string): Promise<readonly unknown[][]> {
  await using broker = await startBroker();
  const lines: unknown[][] = [];
  const { log } = console;
  const folder = mkdtempSync(join(import.meta.dirname, 'example-'));
  try {
    console.log = (...line) => lines.push(line);
    const file = join(folder, 'example.ts');
    writeFileSync(file, example.replaceAll('localhost:9092', broker.bootstrapServers));
    await import(pathToFileURL(file).href);
  } finally {
    console.log = log;
    rmSync(folder, { recursive: true });
  }
  return lines;
}

suite('a KafkaJS application', () => {
  assert.equal(examples.length, 3);
  for (const [place, example] of examples.entries()) {
    test(`prints the same with our client: example ${place + 1}`, async () => {
      assert.ok(example.includes(`'${ours}'`));
      const printed = await printedBy(example);
      assert.ok(printed.length > 2);
      assert.deepEqual(printed, await printedBy(example.replace(ours, 'kafkajs')));
    });
  }
});
