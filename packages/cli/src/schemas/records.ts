/** Adds schemas to `produce` and `consume`, and loads the serdes only when a record needs them. */
import type { ConsumerRecord, ProducerRecord } from '@odradek/client';
import type { Context } from '../process/context.ts';
import { UsageMistake } from '../process/failure.ts';
import type { RecordSchemaChoice } from './record-serdes.ts';

interface OutputChoice {
  readonly raw?: boolean | undefined;
  readonly json?: boolean | undefined;
  readonly format?: string | undefined;
  readonly keys?: boolean | undefined;
}

const parts = ['value', 'key'] as const;

export async function withEncoding(
  toRecord: (line: Buffer) => ProducerRecord,
  choice: RecordSchemaChoice,
  context: Context,
): Promise<(line: Buffer) => ProducerRecord | Promise<ProducerRecord>> {
  if (!hasSchemas(choice)) return toRecord;
  const { recordEncoder } = await import('./record-serdes.ts');
  const encode = await recordEncoder(choice, context);
  return (line) => encode(toRecord(line));
}

export async function withDecoding<Text>(
  print: (record: ConsumerRecord) => Text,
  choice: RecordSchemaChoice & OutputChoice,
  context: Context,
): Promise<(record: ConsumerRecord) => Text | Promise<Text>> {
  // The output of --json and --format is read by programs, which rely on the exact bytes.
  const isExact = choice.raw === true || choice.json === true || choice.format !== undefined;
  const guessed = isExact ? [] : parts.filter((part) => part === 'value' || choice.keys === true);
  const load = async (): Promise<(record: ConsumerRecord) => Promise<ConsumerRecord>> => {
    const { recordDecoder } = await import('./record-serdes.ts');
    return recordDecoder(choice, guessed, context);
  };
  const isRequired = hasSchemas(choice);
  let decode = isRequired ? await load() : undefined;
  const printDecoded = async (record: ConsumerRecord): Promise<Text> => {
    decode ??= await load();
    return print(await decode(record));
  };
  if (isRequired) return printDecoded;
  return isExact
    ? print
    : (record) =>
        guessed.some((part) => mayHaveId(record, part)) ? printDecoded(record) : print(record);
}

function hasSchemas(choice: RecordSchemaChoice): boolean {
  for (const part of parts) {
    if (choice[`${part}-message`] !== undefined && choice[`${part}-schema`] === undefined)
      throw new UsageMistake(`--${part}-message needs --${part}-schema`);
  }
  return parts.some((part) => choice[`${part}-schema`] !== undefined);
}

function mayHaveId(record: ConsumerRecord, part: 'key' | 'value'): boolean {
  return record[part]?.[0] === 0 || record.headers.some(({ key }) => key.endsWith('_schema_id'));
}
