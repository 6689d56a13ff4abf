/** Answers a broker that asks whether the records of a topic may have a schema. */
import { unlessInvalid } from '../model/errors.ts';
import type { SchemaVersion } from '../model/schema.ts';
import { parseContext, qualified } from '../model/subjects.ts';
import type { PayloadChecks } from '../work/schema-work.ts';
import type { Catalog } from './catalog.ts';
import { resolveSubject } from './find.ts';

export interface SchemaQuestion {
  readonly topic: string;
  readonly part: 'key' | 'value';
  readonly strategy: 'TopicNameStrategy' | 'RecordNameStrategy' | 'TopicRecordNameStrategy';
  readonly context: string;
  /** An id, or a GUID. */
  readonly id: number | string;
}

export type SchemaAnswer = { readonly refusal: string } | PayloadChecks;

/** Soft-deleted versions count, because producers keep the ids that they have. */
export async function answerQuestion(
  { state, parser }: Catalog,
  question: SchemaQuestion,
): Promise<SchemaAnswer> {
  const { id } = question;
  const context = parseContext(question.context);
  const versions = typeof id === 'number' ? state.withId(context, id) : state.withGuid(id);
  const [first] = versions;
  if (first === undefined) return { refusal: `the registry has no schema ${id}` };
  const parsed = await parser.parse(first).catch((error: Error) => unlessInvalid(error) ?? error);
  if (parsed instanceof Error) return { refusal: `schema ${id} cannot be used: ${parsed.message}` };
  const recordNames =
    question.strategy === 'TopicNameStrategy'
      ? []
      : await parser.run('recordNames', [parsed], undefined);
  const subjects = subjectsFor(question, recordNames).map((name) =>
    resolveSubject(state, qualified(context, name)),
  );
  const isOfTopic = ({ subject }: SchemaVersion): boolean => subjects.includes(subject);
  if (versions.some(isOfTopic)) return parser.payloadChecks(parsed);
  if (subjects.length === 0) return { refusal: `schema ${id} has no record name` };
  return { refusal: `schema ${id} is not registered under the subject '${subjects[0]}'` };
}

function subjectsFor(
  { topic, part, strategy }: SchemaQuestion,
  recordNames: readonly string[],
): readonly string[] {
  switch (strategy) {
    case 'TopicNameStrategy':
      return [`${topic}-${part}`];
    case 'RecordNameStrategy':
      return recordNames;
    case 'TopicRecordNameStrategy':
      return recordNames.map((name) => `${topic}-${name}`);
  }
}
