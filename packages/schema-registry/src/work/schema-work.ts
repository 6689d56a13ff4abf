/**
 * Decides where work on a schema is done. A broker may share this event loop, so only small schemas
 * are handled here, for a few steps at a time. The rest goes to a thread.
 */
import { setImmediate as nextTurn } from 'node:timers/promises';
import {
  loadFormat,
  type ParsedSchema,
  type SchemaType,
  TOO_LONG,
  withinSteps,
} from '@odradek/schemas';
import type { PayloadFault } from './messages.ts';
import {
  type Argument,
  type OneOrTwo,
  type Result,
  runTask,
  type Source,
  sizeOf,
  type TaskName,
} from './tasks.ts';
import { Thread } from './thread.ts';

/** A schema with its references, in characters. Parsing so much takes a few milliseconds. */
const SMALL_SCHEMA_MAX: Readonly<Record<SchemaType, number>> = {
  AVRO: 32_768,
  JSON: 8192,
  PROTOBUF: 4096,
};
const SMALL_PAYLOAD_MAX: Readonly<Record<SchemaType, number>> = {
  AVRO: 65_536,
  JSON: 16_384,
  PROTOBUF: 65_536,
};
const TASK_STEPS_MAX = 20_000;
const TURN_MS = 2;

export interface PayloadChecks {
  /** Says what is wrong with the bytes after the schema id. It takes as long as it takes. */
  checkPayload(payload: Uint8Array): string | undefined;
  readonly bounded?: {
    /** `null` if the check would take too long. */
    checkNow(payload: Uint8Array): string | undefined | null;
    /** `ranges` has four offsets for each payload: those of its message indexes, and of the rest. */
    checkLater(bytes: Uint8Array, ranges: readonly number[]): Promise<readonly PayloadFault[]>;
  };
}

export class SchemaWork {
  /** Two, so that producers do not wait for a registration. */
  readonly #threads = { tasks: new Thread('background'), payloads: new Thread('normal') };
  /** `null` for those that are left to the threads. */
  readonly #parsed = new WeakMap<Source, ParsedSchema | null>();
  readonly #yields: boolean;
  #spentMs = 0;
  #pause: Promise<void> | undefined;

  /** A simulation must neither read the real clock nor wait for the real event loop. */
  constructor({ yields }: { readonly yields: boolean }) {
    this.#yields = yields;
  }

  /** Rejects with a `SchemaError`. */
  async run<Name extends TaskName>(
    name: Name,
    [first, second]: OneOrTwo<Source>,
    argument: Argument<Name>,
  ): Promise<Result<Name>> {
    const one = await this.#parseIfSmall(first);
    const other = one && second && (await this.#parseIfSmall(second));
    if (one !== null && other !== null) {
      const result = await this.#briefly(() =>
        runTask(name, other ? [one, other] : [one], argument),
      );
      if (result !== TOO_LONG) return result;
    }
    const sources = second ? [first, second] : [first];
    return (await this.#threads.tasks.run(
      { type: 'task', name, argument },
      sources,
    )) as Result<Name>;
  }

  async payloadChecks(source: Source): Promise<PayloadChecks> {
    const small = await this.#parseIfSmall(source);
    const format = await loadFormat(source.type);
    let parsed = small;
    const checkPayload = (payload: Uint8Array): string | undefined =>
      (parsed ??= format.parse(source.text, source)).checkPayload(payload);
    const sizeMax = small === null ? -1 : SMALL_PAYLOAD_MAX[source.type];
    const checkNow = (payload: Uint8Array): string | undefined | null => {
      if (payload.length > sizeMax) return null;
      const fault = withinSteps(4096 + 8 * payload.length, checkPayload, payload);
      return fault === TOO_LONG ? null : fault;
    };
    const checkLater = async (bytes: Uint8Array, ranges: readonly number[]) => {
      // A view would be sent with all of the memory behind it.
      const job = {
        type: 'payloads',
        bytes: new Uint8Array(bytes),
        ranges: new Int32Array(ranges),
      } as const;
      return (await this.#threads.payloads.run(job, [source])) as readonly PayloadFault[];
    };
    return { checkPayload, bounded: { checkNow, checkLater } };
  }

  async stop(): Promise<void> {
    await Promise.all(Object.values(this.#threads).map((thread) => thread.stop()));
  }

  async #parseIfSmall(source: Source): Promise<ParsedSchema | null> {
    const known = this.#parsed.get(source);
    if (known !== undefined) return known;
    if (sizeOf(source) > SMALL_SCHEMA_MAX[source.type]) return null;
    const format = await loadFormat(source.type);
    const result = await this.#briefly(() => format.parse(source.text, source));
    const parsed = result === TOO_LONG ? null : result;
    this.#parsed.set(source, parsed);
    return parsed;
  }

  /** A subject can have thousands of small versions, and many requests can arrive in one turn. */
  async #briefly<Value>(task: () => Value): Promise<Value | typeof TOO_LONG> {
    if (!this.#yields) return withinSteps(TASK_STEPS_MAX, task, undefined);
    while (this.#spentMs > TURN_MS) {
      this.#pause ??= nextTurn().then(() => {
        this.#spentMs = 0;
        this.#pause = undefined;
      });
      await this.#pause;
    }
    const startMs = performance.now();
    try {
      return withinSteps(TASK_STEPS_MAX, task, undefined);
    } finally {
      this.#spentMs += performance.now() - startMs;
    }
  }
}
