/** Prepares everything for writing to one topic, so that a record only has to be encoded. */
import {
  type Codec,
  type FieldCheck,
  inSequence,
  type ParsedSchema,
  type RuleStep,
} from '@odradek/schemas';
import type { NewHeader } from '@odradek/wire/records';
import { ClientError } from '../errors/errors.ts';
import type { RecordPart } from '../serdes/serde.ts';
import type { RegisteredSchema, SchemaDefinition, StoredSchema } from './definitions.ts';
import { loadEarlierVersions, withEarlierVersions } from './earlier-versions.ts';
import { keepingTexts } from './json-texts.ts';
import { messageNameOf } from './message-name.ts';
import type { RegistryClient } from './registry-client.ts';
import { watchingNames } from './reused-names.ts';
import { encodeId, headerNames } from './schema-id.ts';
import {
  codecOptions,
  completing,
  jsonStyleOf,
  ownSchema,
  type PassingOptions,
  type RegistrySerdeOptions,
  rulesOf,
  subjectFor,
  writesLatest,
} from './serde-options.ts';
import { keepingUnits } from './time-units.ts';

export interface Writer {
  readonly subject: string;
  readonly id: number;
  readonly write: Write;
  /** Reports the fields that `write` has left out of a value. */
  readonly checkFields: FieldCheck | undefined;
  /** Set if it chooses a version for each key: the ids that its subject had when it was loaded. */
  readonly knownIds?: ReadonlySet<number | string>;
}

export type Write = (value: unknown, headers: NewHeader[] | undefined) => Buffer | Promise<Buffer>;

/** The version that a topic is written with. */
interface Target {
  readonly registry: RegistryClient;
  readonly options: PassingOptions;
  readonly where: RecordPart;
  readonly registered: StoredSchema & {
    readonly id: number | string;
    readonly guid?: string | undefined;
  };
  readonly schema: ParsedSchema;
  /** The versions that a value may have been read with. */
  readonly earlier?: readonly ParsedSchema[];
}

export async function loadWriter(
  registry: RegistryClient,
  options: PassingOptions,
  where: RecordPart,
): Promise<Writer> {
  const { registered, message } = await findVersion(registry, options, where);
  const { subject, id } = registered;
  // Readers get the registry's text, so message indexes must count in that one.
  const schema = await registry.parse(registered, { subject });
  const takesEarlier = schema.type !== 'JSON' && writesLatest(options);
  const earlier = takesEarlier ? await loadEarlierVersions(registry, registered) : [];
  return {
    subject,
    id,
    checkFields: fieldCheckOf(schema, options),
    write: await writeFor({ registry, options, where, registered, schema, earlier }, message),
  };
}

export function fieldCheckOf(
  schema: ParsedSchema,
  { json, onDropped }: PassingOptions,
): FieldCheck | undefined {
  return onDropped && schema.fieldCheck?.({ json, onUnknown: onDropped });
}

/** For the schema that a record was read with. */
export async function loadWriteOf(
  registry: RegistryClient,
  options: RegistrySerdeOptions,
  where: RecordPart,
  id: number | string,
): Promise<Write> {
  const subject = subjectFor(options, where, '');
  const stored = await registry.schema(id, subject);
  const schema = await registry.parse(stored, { subject });
  return writeFor(
    { registry, options, where, registered: { ...stored, id }, schema },
    options.message,
  );
}

async function writeFor(target: Target, message: string | undefined): Promise<Write> {
  const { options, schema } = target;
  const write = await messageWriter(target, message);
  const isSelecting = schema.type === 'PROTOBUF' && options.message === undefined;
  return isSelecting ? byTypeName(target, write, message ?? schema.name) : write;
}

/** A Protobuf value that names its message is written as that one, if it belongs to the subject. */
async function byTypeName(
  target: Target,
  usual: Write,
  usualName: string | undefined,
): Promise<Write> {
  const { options, where, schema } = target;
  const names = new Set(schema.recordNames().filter((name) => name !== usualName));
  const writers = new Map<string, Write | Promise<Write>>();
  const load = (name: string): Write | Promise<Write> => {
    if (subjectFor(options, where, name) !== subjectFor(options, where, usualName)) return usual;
    const loading = messageWriter(target, name);
    if (!(loading instanceof Promise)) return loading;
    return loading.then((loaded) => {
      writers.set(name, loaded);
      return loaded;
    });
  };
  if (names.size === 0) return usual;
  // Only rules make a writer wait. One that fails does so again for its first value.
  if (options.isInternal === true && target.registered.ruleSet)
    await Promise.allSettled(Array.from(names, async (name) => load(name)));
  const formerFirst = target.earlier?.find(({ name = '' }) => names.has(name))?.name;
  return (value, headers) => {
    const name = messageNameOf(value);
    if (name === undefined && formerFirst !== undefined)
      options.warnings?.warn(
        'a value that names no message is written as the first, which has changed',
        {
          topic: where.topic,
          first: `${usualName}`,
          formerFirst,
          todo: 'give the serde a `message`',
        },
      );
    if (name === undefined || !names.has(name)) return usual(value, headers);
    const write = writers.get(name) ?? load(name);
    writers.set(name, write);
    return write instanceof Promise
      ? write.then((loaded) => loaded(value, headers))
      : write(value, headers);
  };
}

/** Only rules make it wait. */
function messageWriter(target: Target, message: string | undefined): Write | Promise<Write> {
  const { options, where, registered, schema, earlier = [] } = target;
  const codec = schema.codec({ message, ...codecOptions(options) });
  const isInHeader = options.idLocation === 'header';
  const name = isInHeader ? registered.guid : registered.id;
  if (name === undefined)
    throw new ClientError('this registry has no GUIDs, which idLocation "header" needs');
  const idBytes = Buffer.concat([encodeId(name), codec.messageIndexes]);
  const prefix = isInHeader ? undefined : idBytes;
  const encode = (value: unknown): Buffer => codec.encode(value, prefix);
  const style = jsonStyleOf(options);
  const withRules = (rules?: RuleStep): Write => {
    const steps = [
      textStep(target),
      timeStep(target),
      nameStep(target, codec),
      options.json === true ? (json: unknown) => codec.fromJson(json, style) : undefined,
      // Rules see defaults, as they do in other languages. A JSON value may be invalid until they ran.
      rules &&
        completing(
          schema.codec({ message, ...codecOptions(options), validate: false, keepDigits: true }),
        ),
      rules,
    ];
    const strict = (steps.some(Boolean) ? inSequence([...steps, encode]) : encode) as Write;
    const write = withEarlierVersions(strict, { schema, codec }, earlier, options);
    return isInHeader ? withHeader(write, { key: headerNames[where.part], value: idBytes }) : write;
  };
  return registered.ruleSet
    ? rulesOf(registered, 'WRITE', options, codec).then(withRules)
    : withRules();
}

function nameStep(
  { registry, options, where, schema, earlier = [] }: Target,
  codec: Codec,
): RuleStep | undefined {
  return watchingNames(registry, codec, schema.type === 'PROTOBUF' ? earlier : [], (field) =>
    options.warnings?.warn(
      'a name has another number in the latest version, so values of an earlier one go to the wrong field',
      { topic: where.topic, field, todo: "read with version: 'latest', or with the new schema" },
    ),
  );
}

function textStep({
  registry,
  options,
  where,
  schema,
  earlier = [],
}: Target): RuleStep | undefined {
  const onDoubt = (field: string): void =>
    options.warnings?.warn(
      'a text is written as it is, although it may have been read as bytes, a string or a symbol with another number',
      { topic: where.topic, field, todo: 'read with the version that is written' },
    );
  return options.json === true ? keepingTexts({ registry, schema, earlier, onDoubt }) : undefined;
}

function timeStep({ registry, options, where, schema }: Target): RuleStep | undefined {
  const converts = writesLatest(options);
  const todo = converts
    ? 'read with the version that is written, or convert the time and give the writing serde a fixed version'
    : 'read with the version that is written, or convert the time in a new object';
  const onDoubt = (field: string): void =>
    options.warnings?.warn(
      'a time is written as it is, although values were read with another unit for it',
      { topic: where.topic, field, todo },
    );
  const onRounded = (field: string): void =>
    options.warnings?.warn(
      'the latest version has a coarser unit for a time, so it may be rounded down',
      {
        topic: where.topic,
        field,
        todo: 'register a version with the finer unit, if that precision is needed',
      },
    );
  return keepingUnits({ registry, schema, converts, onDoubt, onRounded });
}

/** `own` is the schema to register or look up. Without it, the serde writes with a version of the subject. */
export async function targetOf(
  registry: RegistryClient,
  options: RegistrySerdeOptions,
  where: RecordPart,
): Promise<{ subject: string; message: string | undefined; own: SchemaDefinition | undefined }> {
  const own = ownSchema(options);
  const parsed = own && (await registry.parse(own, { subject: subjectFor(options, where, '') }));
  const message = parsed?.codec({ message: options.message }).name ?? options.message;
  const subject = subjectFor(options, where, message);
  return { subject, message, own: options.version === undefined ? own : undefined };
}

async function findVersion(
  registry: RegistryClient,
  options: RegistrySerdeOptions,
  where: RecordPart,
): Promise<{ registered: RegisteredSchema; message: string | undefined }> {
  const { subject, message, own } = await targetOf(registry, options, where);
  if (own === undefined)
    return { registered: await registry.version(subject, options.version), message };
  const found =
    options.autoRegister === false
      ? registry.lookUp(subject, own, options)
      : registry.register(subject, own, options);
  return { registered: await found, message };
}

function withHeader(write: Write, header: NewHeader): Write {
  return (value, headers) => {
    if (headers === undefined)
      throw new ClientError('headers cannot be written here: use idLocation "prefix"');
    headers.push(header);
    return write(value, headers);
  };
}
