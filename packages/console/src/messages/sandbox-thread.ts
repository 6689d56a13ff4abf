/**
 * Evaluates a filter expression in QuickJS, compiled to WebAssembly. The interpreter has a memory of
 * its own with a fixed maximum, and no function of the host. Only strings go in and out.
 */
import { type MessagePort, parentPort, workerData } from 'node:worker_threads';
import {
  newQuickJSWASMModuleFromVariant,
  newVariant,
  type QuickJSHandle,
  type QuickJSSyncVariant,
} from 'quickjs-emscripten-core';

export type Row = [
  key: string | null,
  value: string | null,
  headers: object,
  partition: number,
  offset: number,
  timestamp: number,
];

export interface Verdict {
  /** `1` or `0` for each row. */
  readonly matches?: string;
  readonly thrown?: string;
  readonly failure?: string;
}

/** Node's types lack it. */
declare const WebAssembly: { Memory: new (pages: { initial: number; maximum: number }) => never };

const PAGES_PER_MIB = 16;
const MEMORY_MIB_MAX = 64;
const STACK_BYTES_MAX = 256 * 1024;
const REASON_LENGTH_MAX = 200;
const jsonStart = /^\s*(?:[[{"]|(?:-?[\d.eE+-]+|true|false)$)/;

const programOf = (expression: string): string => `((test) => (json) => {
  let matches = '', thrown = '';
  for (const row of JSON.parse(json)) {
    try {
      matches += test.apply(null, row) ? '1' : '0';
    } catch (error) {
      if (error === null || error instanceof InternalError) throw error ?? 'out of memory';
      matches += '0';
      thrown ||= String(error);
    }
  }
  return matches + thrown;
})((key, value, headers, partition, offset, timestamp) => (${expression}\n))`;

if (parentPort !== null) void serve(parentPort, workerData);

async function serve(port: MessagePort, expression: string): Promise<void> {
  const variant: unknown = (await import('@jitl/quickjs-wasmfile-release-sync')).default;
  const wasmMemory = new WebAssembly.Memory({
    initial: 16 * PAGES_PER_MIB,
    maximum: MEMORY_MIB_MAX * PAGES_PER_MIB,
  });
  const engine = await newQuickJSWASMModuleFromVariant(
    newVariant(variant as QuickJSSyncVariant, { wasmMemory }),
  );
  const context = engine.newContext();
  context.runtime.setMaxStackSize(STACK_BYTES_MAX);
  let program: QuickJSHandle | undefined;

  const judge = (rows: readonly Row[]): Verdict => {
    try {
      program ??= context.unwrapResult(context.evalCode(programOf(expression)));
      using input = context.newString(
        JSON.stringify(rows.map(([key, value, ...rest]) => [parsed(key), parsed(value), ...rest])),
      );
      using output = context.unwrapResult(context.callFunction(program, context.undefined, input));
      const text = context.getString(output);
      return {
        matches: text.slice(0, rows.length),
        thrown: text.slice(rows.length, rows.length + REASON_LENGTH_MAX),
      };
    } catch (error) {
      return { failure: String(error).slice(0, REASON_LENGTH_MAX) };
    }
  };
  port.on('message', (json: string) => port.postMessage(judge(JSON.parse(json))));
  port.postMessage({});
}

function parsed(text: string | null): unknown {
  if (text === null || !jsonStart.test(text)) return text;
  try {
    return JSON.parse(text);
  } catch {
    return text;
  }
}
