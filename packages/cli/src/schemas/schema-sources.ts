/** Loads the schemas that a command names: files with all that they import, or registered versions. */

import { statSync } from 'node:fs';
import { dirname, isAbsolute, join, relative, resolve } from 'node:path';
import {
  type InlineReference,
  RegistryClient,
  type SchemaDefinition,
  type SchemaReference,
} from '@odradek/client/schema-registry';
import { type LoadedSchema, naming, registeredSchema } from '@odradek/operations/schemas';
import { loadFormat, type ParsedSchema, type SchemaType, schemaTypes } from '@odradek/schemas';
import type { ParsedOptions } from '../command-line/arguments.ts';
import type { Context } from '../process/context.ts';
import { CommandFailure, UsageMistake } from '../process/failure.ts';
import { readText } from '../process/read-text.ts';
import { type fileOptions, REGISTRY_URL_DEFAULT } from './options.ts';
import { openRegistry, type RegistryChoice, subjectAndVersion } from './registry.ts';

type Reference = InlineReference | SchemaReference;

type SourceChoice = RegistryChoice & Partial<ParsedOptions<typeof fileOptions>>;

/** The state of reading one file and its imports. */
interface Walk {
  readonly schemaType: SchemaType;
  readonly folder: string;
  /** By subject. A reference is missing while its own imports are being read. */
  readonly seen: Map<string, { readonly file: string; reference?: Reference }>;
}

export class SchemaSources {
  readonly #choice: SourceChoice;
  readonly #context: Context;
  readonly #declared: ReadonlyMap<string, LoadedSchema>;
  #registry: RegistryClient | undefined;

  /** A reference to a subject of `declared` means that schema, which may not be registered yet. */
  constructor(
    choice: SourceChoice,
    context: Context,
    declared: ReadonlyMap<string, LoadedSchema> = new Map(),
  ) {
    this.#declared = declared;
    this.#choice = choice;
    this.#context = context;
  }

  get registry(): RegistryClient {
    this.#registry ??= openRegistry(this.#choice, this.#context);
    return this.#registry;
  }

  fileOrSubject(text: string): Promise<LoadedSchema> {
    return isFile(text) ? this.file(text) : this.subject(text);
  }

  subject(text: string): ReturnType<typeof registeredSchema> {
    const { subject, version } = subjectAndVersion(text);
    return registeredSchema(this.registry, subject, version);
  }

  async file(file: string, { isNew = false } = {}): Promise<LoadedSchema> {
    return this.text(readText(file), { file, title: file, isNew });
  }

  /** Its imports are searched as if it were the content of `file`. */
  async text(
    schema: string,
    {
      file,
      title,
      isNew,
    }: { readonly file: string; readonly title: string; readonly isNew: boolean },
  ): Promise<LoadedSchema> {
    const schemaType = typeOf(file, schema, this.#choice.type);
    const references =
      schemaType === 'AVRO'
        ? await this.#avroTypes()
        : await this.#imports(file, schema, {
            schemaType,
            folder: dirname(resolve(file)),
            seen: new Map(),
          });
    const definition = { schemaType, schema, references };
    return {
      title,
      definition,
      schema: await naming(title, () => this.#parse(definition, { isNew })),
    };
  }

  /** Without references to subjects, nothing is requested and no settings are needed. */
  #parse(definition: SchemaDefinition, options?: { isNew: boolean }): Promise<ParsedSchema> {
    return (this.#registry ?? new RegistryClient({ url: REGISTRY_URL_DEFAULT })).parse(
      definition,
      options,
    );
  }

  #given(): { name: string | undefined; source: string }[] {
    return (this.#choice.reference ?? []).map((text) => {
      const index = text.lastIndexOf('=');
      return { name: index < 0 ? undefined : text.slice(0, index), source: text.slice(index + 1) };
    });
  }

  async #referenced(source: string) {
    const declared = this.#declared.get(source);
    if (declared === undefined) {
      const { subject, version, schema } = await this.subject(source);
      return { target: { subject, version }, schema };
    }
    const { schema, references = [] } = declared.definition;
    return { target: { subject: source, schema, references }, schema: declared.schema };
  }

  /** Avro has no imports: each file may use the types of those given before it. */
  async #avroTypes(): Promise<Reference[]> {
    const all: Reference[] = [];
    for (const { name, source } of this.#given()) {
      if (isFile(source)) {
        const schema = readText(source);
        const references = await this.#parse({ schema }).then(
          () => [],
          () => [...all],
        );
        const parsed = await naming(source, () => this.#parse({ schema, references }));
        all.push({ name: name ?? avroName(parsed) ?? source, schema, references });
      } else {
        const { target, schema } = await this.#referenced(source);
        all.push({ name: name ?? avroName(schema) ?? target.subject, ...target });
      }
    }
    return all;
  }

  async #imports(file: string, text: string, walk: Walk): Promise<Reference[]> {
    const format = await loadFormat(walk.schemaType);
    const references: Reference[] = [];
    for (const name of await naming(file, () => format.imports(text))) {
      const given = this.#given().find((each) => (each.name ?? each.source) === name)?.source;
      if (given === undefined || isFile(given))
        references.push(
          await this.#import(name, resolve(given ?? this.#locate(name, file, walk)), walk),
        );
      else references.push({ name, ...(await this.#referenced(given)).target });
    }
    return references;
  }

  async #import(name: string, file: string, walk: Walk): Promise<Reference> {
    const isProto = walk.schemaType === 'PROTOBUF';
    const root = this.#choice['schema-root'] ?? walk.folder;
    const subject = isProto
      ? name
      : relative(root, file).replaceAll('\\', '/').replaceAll('../', '');
    const seen = walk.seen.get(subject);
    if (seen !== undefined && seen.file !== file) {
      throw new CommandFailure(
        `the subject "${subject}" would have both ${seen.file} and ${file}`,
        isProto
          ? 'Rename one of the files.'
          : 'Name a folder that contains both with --schema-root.',
      );
    }
    if (seen?.reference !== undefined)
      return seen.reference.name === name ? seen.reference : { ...seen.reference, name };
    if (seen !== undefined)
      throw new CommandFailure(
        `the references of ${file} form a cycle`,
        'Put types that refer to each other into one file.',
      );
    walk.seen.set(subject, { file });
    const schema = readText(file);
    const reference = {
      name,
      subject,
      schema,
      references: await this.#imports(file, schema, walk),
    };
    walk.seen.set(subject, { file, reference });
    return reference;
  }

  #locate(name: string, importer: string, { schemaType, folder }: Walk): string {
    const isProto = schemaType === 'PROTOBUF';
    const folders = isProto
      ? (this.#choice['proto-path'] ?? withParents(folder))
      : [dirname(importer)];
    const file = isAbsolute(name)
      ? undefined
      : folders.map((each) => join(each, name)).find(isFile);
    if (file !== undefined) return file;
    throw new CommandFailure(
      `${importer}: "${name}" was not found`,
      isProto
        ? 'Name its root folder with --proto-path.'
        : 'URLs are not fetched. Name its file with --reference NAME=FILE.',
    );
  }
}

export function isFile(path: string): boolean {
  return statSync(path, { throwIfNoEntry: false })?.isDirectory() === false;
}

function typeOf(file: string, text: string, given: string | undefined): SchemaType {
  if (given !== undefined) {
    const type = schemaTypes.find((each) => each === given.toUpperCase());
    if (type === undefined)
      throw new UsageMistake(`--type ${given}: must be ${schemaTypes.join(', ')}`);
    return type;
  }
  if (/\.avsc$/i.test(file)) return 'AVRO';
  if (/\.proto$/i.test(file) || /^[ \t]*(syntax|edition|message)\b.*[={]/m.test(text))
    return 'PROTOBUF';
  if (/"type"\s*:\s*"(record|enum|fixed|map)"/.test(text)) return 'AVRO';
  const jsonKeyword =
    /"(\$\w+|properties|enum|const|pattern|(all|any|one)Of|(min|max)\w+)"\s*:|"(object|integer|number)"/;
  return jsonKeyword.test(text) ? 'JSON' : 'AVRO';
}

function avroName({ text }: ParsedSchema): string | undefined {
  const { name, namespace } = JSON.parse(text);
  return namespace === undefined ? name : `${namespace}.${name}`;
}

function withParents(folder: string): string[] {
  return dirname(folder) === folder ? [folder] : [folder, ...withParents(dirname(folder))];
}
