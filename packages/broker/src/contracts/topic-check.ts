/** Checks batches against their topic's contract, while the log has their records decompressed. */
import type { LogError, RecordError, RecordInspector } from '@odradek/log';
import { errorCode } from '@odradek/wire/errors';
import { layOutByWords } from '@odradek/wire/records';
import type { SchemaContract } from '../config/schema-contract.ts';
import { PartCheck } from './part-check.ts';
import type { SchemaAnswer, SchemaQuestion } from './schema-source.ts';

const RECORD_ERRORS_MAX = 100;
/** Producers retry this error. They only get it if the registry does not answer. */
const undecided: LogError = {
  errorCode: errorCode.REQUEST_TIMED_OUT,
  errorMessage:
    "The records cannot be checked: the schema registry is not available. See the broker's log.",
};

export class TopicCheck implements RecordInspector {
  /** That of the registry, when this began to collect answers. */
  readonly revision: number;
  refusal: LogError | undefined;
  readonly #parts: readonly PartCheck[];
  #question: SchemaQuestion | undefined;

  constructor(topic: string, contract: SchemaContract, revision: number) {
    this.revision = revision;
    this.#parts = contract.map((part) => new PartCheck(topic, part));
  }

  /** What the registry must answer before the last batch can be judged. */
  takeQuestion(): SchemaQuestion | undefined {
    const question = this.#question;
    this.#question = undefined;
    return question;
  }

  /** A refusal holds only during `task`, because the schema may be registered at any time. */
  withAnswer<Result>(question: SchemaQuestion, answer: SchemaAnswer, task: () => Result): Result {
    const part = this.#parts.find((each) => each.part === question.part);
    part?.learn(question.id, answer);
    const result = task();
    if ('refusal' in answer) part?.forget(question.id);
    return result;
  }

  inspect(records: Buffer, start: number, end: number): void {
    const view = new DataView(records.buffer, records.byteOffset, end);
    const [first, second] = this.#parts;
    let faults: RecordError[] | undefined;
    for (let at = start, batchIndex = 0; at < end; batchIndex++) {
      at = layOutByWords(records, view, at, end);
      const finding = first?.check(records, view) ?? second?.check(records, view);
      if (finding === undefined) continue;
      if (typeof finding === 'string') {
        faults ??= [];
        if (faults.push({ batchIndex, message: finding }) === RECORD_ERRORS_MAX) break;
      } else if (faults === undefined) {
        this.#question = finding;
        this.refusal = undecided;
        return;
      }
    }
    this.refusal = faults && {
      errorCode: errorCode.INVALID_RECORD,
      errorMessage: `One or more records have been rejected: ${faults[0]?.message}`,
      recordErrors: faults,
    };
  }
}
