// Loaded into each process and thread of a node by NODE_OPTIONS, so that the node needs no hook.
// It collects the garbage, and appends what is left to a file. Plain JavaScript, because TypeScript
// would load the type stripper into what is measured.
import { appendFileSync, readdirSync } from 'node:fs';
import { basename } from 'node:path';
import { getHeapCodeStatistics, getHeapSpaceStatistics } from 'node:v8';
import { isMainThread, threadId } from 'node:worker_threads';

const { CHURN_NODE_ID: nodeId, CHURN_SAMPLES_FILE: file, CHURN_SAMPLE_MS: sampleMs } = process.env;
const name = isMainThread ? basename(process.argv[1]).replace(/\..*/, '') : `thread ${threadId}`;

setInterval(() => {
  // Buffers are freed behind the collection that finds them; the next one waits for that.
  globalThis.gc();
  globalThis.gc();
  const { heapUsed, external, rss } = process.memoryUsage();
  // V8 goes on optimizing for hours, and drops the code of idle functions.
  const code = getHeapCodeStatistics();
  const codeBytes = code.code_and_metadata_size + code.bytecode_and_metadata_size;
  const figures = { heapBytes: heapUsed - codeBytes, codeBytes, bufferBytes: external };
  if (isMainThread) {
    // V8 doubles and shrinks this space with the load, up to a fixed limit. It is empty after a collection.
    const young = getHeapSpaceStatistics().find((space) => space.space_name === 'new_space');
    figures.youngBytes = young.physical_space_size;
    figures.residentBytes = rss - figures.youngBytes;
    figures.descriptors = readdirSync('/dev/fd').length;
  }
  const sample = { atMs: Date.now(), source: `node ${nodeId}, ${name} (${process.pid})`, figures };
  appendFileSync(file, `${JSON.stringify(sample)}\n`);
}, Number(sampleMs)).unref();
