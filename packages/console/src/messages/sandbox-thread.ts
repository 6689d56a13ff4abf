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

interface Filter {
  readonly expression: string;
  /** The variables that it uses. */
  readonly names: readonly string[];
}

interface Batch {
  readonly count: number;
  /** An array of the count, and a column of values for each variable. */
  readonly json: string;
}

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

const programOf = ({ expression, names }: Filter): string => `((test) => (json) => {
  let matches = '', thrown = '';
  const [count, ${names}] = JSON.parse(json);
  for (let row = 0; row < count; row++) {
    try {
      matches += test(${names.map((name) => `${name}[row]`)}) ? '1' : '0';
    } catch (error) {
      if (error === null || error instanceof InternalError) throw error ?? 'out of memory';
      matches += '0';
      thrown ||= String(error);
    }
  }
  return matches + thrown;
})((${names}) => (${expression}\n))`;

if (parentPort !== null) void serve(parentPort, workerData);

async function serve(port: MessagePort, filter: Filter): Promise<void> {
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

  const judge = ({ count, json }: Batch): Verdict => {
    try {
      program ??= context.unwrapResult(context.evalCode(programOf(filter)));
      using input = context.newString(json);
      using output = context.unwrapResult(context.callFunction(program, context.undefined, input));
      const text = context.getString(output);
      return {
        matches: text.slice(0, count),
        thrown: text.slice(count, count + REASON_LENGTH_MAX),
      };
    } catch (error) {
      return { failure: String(error).slice(0, REASON_LENGTH_MAX) };
    }
  };
  port.on('message', (batch: Batch) => port.postMessage(judge(batch)));
  port.postMessage({});
}
