/** The options of a registry serde, and what writing and reading both derive from them. */
import {
  type Codec,
  type CodecOptions,
  compileRules,
  type JsonStyle,
  type RuleDirection,
  type RuleExtensions,
  type RuleStep,
} from '@odradek/schemas';
import { ClientError } from '../errors/errors.ts';
import { type OptionNames, unknownOptions } from '../option-names.ts';
import type { RecordPart } from '../serdes/serde.ts';
import type { SchemaDefinition, StoredSchema, VersionChoice } from './definitions.ts';
import type { Warnings } from './warnings.ts';

/**
 * With neither `schema` nor `version`, values are written with the subject's latest version, and
 * each record is read with the schema that wrote it.
 */
export interface RegistrySerdeOptions extends Partial<SchemaDefinition>, RuleExtensions {
  /** The version of the subject to write and read with. It takes precedence over `schema`. */
  readonly version?: VersionChoice | undefined;
  /** Whether `schema` is registered if the subject lacks it; true by default. */
  readonly autoRegister?: boolean | undefined;
  /** Whether the registry normalizes `schema` when it registers or finds it. */
  readonly normalize?: boolean | undefined;
  /** Protobuf: the message to write, and the only one to accept. By default a value's `$typeName`, or else the first. */
  readonly message?: string | undefined;
  /** `topic` (the default) gives `orders-value`, `record` gives `shop.Order`, and `topic-record` both. */
  readonly subjectStrategy?: 'topic' | 'record' | 'topic-record' | undefined;
  /** The subject, instead of a strategy. */
  readonly subject?:
    | string
    | ((where: RecordPart, recordName: string | undefined) => string)
    | undefined;
  /** `header` writes the GUID into a header instead of the id before the value. Both are read. */
  readonly idLocation?: 'prefix' | 'header' | undefined;
  /** JSON Schema: whether values are validated; true by default. */
  readonly validate?: boolean | undefined;
  /** JSON Schema: whether `format` is checked too, such as `date` and `uri`; false by default. */
  readonly validateFormats?: boolean | undefined;
  /** JSON Schema: the limit on the work for one value; `Infinity` lifts it. */
  readonly validationStepsMax?: number | undefined;
  /** Whether values are in their JSON form, as for a log or an HTTP API. */
  readonly json?: boolean | undefined;
  /**
   * With `json`, for what people read and type: numbers of a JSON Schema are raw JSON where a double
   * would change them, and an Avro field that the schema lacks is refused.
   */
  readonly exact?: boolean | undefined;
  /** With `json`: Avro values are in the JSON encoding of its specification, which wraps every union. */
  readonly standardJson?: boolean | undefined;
  /** How long the latest version is used before the registry is asked again; 5 minutes by default. */
  readonly refreshMs?: number | undefined;
}

const optionNames: OptionNames<RegistrySerdeOptions> = {
  schemaType: true,
  schema: true,
  references: true,
  metadata: true,
  ruleSet: true,
  executors: true,
  actions: true,
  version: true,
  autoRegister: true,
  normalize: true,
  message: true,
  subjectStrategy: true,
  subject: true,
  idLocation: true,
  validate: true,
  validateFormats: true,
  validationStepsMax: true,
  json: true,
  exact: true,
  standardJson: true,
  refreshMs: true,
};

/** Plain JavaScript has no types to catch a misspelled name or choice. */
export function checkOptions(options: RegistrySerdeOptions): void {
  // A version from the registry may be passed as it is.
  const given = { ...options, id: undefined, guid: undefined };
  for (const { option, meant } of unknownOptions(given, Object.keys(optionNames))) {
    const hint = meant === undefined ? '' : `. Did you mean ${meant}?`;
    process.emitWarning(`RegistrySerde has no option ${option}, and ignores it${hint}`);
  }
  const choices = [
    ['subjectStrategy', ['topic', 'record', 'topic-record']],
    ['idLocation', ['prefix', 'header']],
  ] as const;
  for (const [name, allowed] of choices) {
    if (options[name] === undefined || allowed.some((each) => each === options[name])) continue;
    throw new ClientError(`${name} must be one of ${allowed.join(', ')}, not ${options[name]}`);
  }
  const { validationStepsMax: steps = 1 } = options;
  if (typeof steps !== 'number' || !(steps > 0))
    throw new ClientError(`validationStepsMax must be a number above 0, not ${steps}`);
}

export function readsLatest({ version }: RegistrySerdeOptions): boolean {
  return typeof version === 'object' ? 'metadata' in version : version === 'latest';
}

export function writesLatest(options: RegistrySerdeOptions): boolean {
  return readsLatest(options) || (options.version ?? options.schema) === undefined;
}

export function ownSchema({
  schema,
  ...others
}: RegistrySerdeOptions): SchemaDefinition | undefined {
  return schema === undefined ? undefined : { ...others, schema };
}

export function codecOptions(options: RegistrySerdeOptions): CodecOptions {
  const { validate, validateFormats, validationStepsMax, json, exact } = options;
  return { validate, validateFormats, validationStepsMax, keepDigits: json, exact };
}

export function jsonStyleOf({ standardJson, exact }: RegistrySerdeOptions): JsonStyle {
  if (standardJson === true) return exact === true ? 'standard-exact' : 'standard';
  return exact === true ? 'exact' : 'plain';
}

export function subjectFor(
  { subject, subjectStrategy = 'topic' }: RegistrySerdeOptions,
  where: RecordPart,
  recordName: string | undefined,
): string {
  if (subject !== undefined)
    return typeof subject === 'string' ? subject : subject(where, recordName);
  if (subjectStrategy === 'topic') return `${where.topic}-${where.part}`;
  if (recordName === undefined) {
    throw new ClientError(`the subject strategy "${subjectStrategy}" needs a record name`, {
      advice: 'Give the serde a schema with a name or title, or a subject.',
    });
  }
  return subjectStrategy === 'record' ? recordName : `${where.topic}-${recordName}`;
}

export interface PassingOptions extends RegistrySerdeOptions {
  /** Set for an internal topic whose values have passed the rules of their source already. */
  readonly passesOn?: boolean;
  /** Nothing can wait there, so all messages of a Protobuf schema are loaded with it. */
  readonly isInternal?: boolean;
  readonly warnings?: Warnings;
  /** Is told of a field that is left out of what is written. */
  readonly onDropped?: (field: string) => void;
}

/** Transforms in both directions undo each other, as encryption does, so those run for each topic. */
function isOneWay(ruleSet: StoredSchema['ruleSet']): boolean {
  const rules = [...(ruleSet?.domainRules ?? []), ...(ruleSet?.encodingRules ?? [])];
  const modes = rules.flatMap(({ kind, mode }) =>
    kind === 'CONDITION' ? [] : (mode ?? 'WRITEREAD'),
  );
  return modes.every((mode) => mode === 'WRITE') || modes.every((mode) => mode === 'READ');
}

export function rulesOf(
  { ruleSet, metadata }: StoredSchema,
  direction: RuleDirection,
  options: PassingOptions,
  codec?: Codec,
): Promise<RuleStep | undefined> {
  const isDone = options.passesOn === true && codec !== undefined && isOneWay(ruleSet);
  return compileRules(
    isDone ? undefined : ruleSet,
    { direction, codec, tags: metadata?.tags, nowMs: Date.now },
    options,
  );
}

/** Checks a value and fills in its defaults, by encoding and decoding it. */
export function completing(writer: Codec, reader = writer): RuleStep {
  return (value) => reader.decode(writer.encode(value));
}
