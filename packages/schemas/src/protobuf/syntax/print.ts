/** Prints a `.proto` file without comments, in the layout in which Confluent's registry stores it. */
import { withinLimits } from '../../model/limits.ts';
import {
  inBrackets,
  indented,
  isCustom,
  isPseudoOption,
  printOption,
  printValue,
  stringValue,
} from './options.ts';
import {
  type Enum,
  FIELD_NUMBER_MAX,
  type Field,
  isEdition,
  type Message,
  type Method,
  type Option,
  type ProtoFile,
  type Range,
  type Reservation,
  type Scope,
} from './tree.ts';

/** `normalized` keeps options in their sorted order; `ignore_extensions` drops custom ones. */
type Style = 'canonical' | 'normalized' | 'ignore_extensions';

export function printProto(file: ProtoFile, style: Style = 'canonical'): string {
  return withinLimits(() => new Printer(file, style).file());
}

class Printer {
  readonly #file: ProtoFile;
  readonly #style: Style;

  constructor(file: ProtoFile, style: Style) {
    this.#file = file;
    this.#style = style;
  }

  file(): string {
    const file = this.#file;
    const syntax =
      file.syntax === undefined
        ? ''
        : `${isEdition(file) ? 'edition' : 'syntax'} = "${file.syntax}";\n`;
    const imports = [undefined, 'public', 'weak', 'option'].flatMap((modifier) =>
      file.imports.filter((each) => each.modifier === modifier),
    );
    const body = paragraphs([
      imports.map(({ modifier, path }) => `${words('import', modifier, quoted(path))};\n`),
      this.#options(file.options),
      this.#types(file),
      this.#extends(file),
      file.services.map(({ name, options, methods }) =>
        block(`service ${name}`, [
          this.#options(options),
          methods.map((each) => this.#method(each)),
        ]),
      ),
    ]);
    return syntax + (file.package === '' ? '' : `package ${file.package};\n`) + body;
  }

  #types({ messages, enums }: Scope): string[] {
    return [
      ...messages.map((each) => this.#message(words(each.visibility, 'message', each.name), each)),
      ...enums.map((each) => this.#enum(each)),
    ];
  }

  #message(head: string, message: Message): string {
    const byOneof = Map.groupBy(message.fields, ({ oneof }) => oneof);
    const [fields, groups] = this.#fields(byOneof.get(undefined));
    const extensions = this.#style === 'ignore_extensions' ? [] : message.extensions;
    return block(head, [
      this.#reserved(message.reserved, FIELD_NUMBER_MAX),
      this.#options(message.options),
      fields,
      message.oneofs.map(({ name, options }) =>
        block(`oneof ${name}`, [this.#options(options), ...this.#fields(byOneof.get(name))]),
      ),
      groups,
      extensions.map(
        ({ ranges, options }) =>
          `extensions ${ranges.map((each) => range(each, FIELD_NUMBER_MAX)).join(', ')}${this.#inline(options)};`,
      ),
      this.#extends(message),
      this.#types(message),
    ]);
  }

  #fields(all: readonly Field[] = []): [fields: string[], groups: string[]] {
    const [fields, groups]: [string[], string[]] = [[], []];
    for (const field of all) {
      const { label, name, group } = field;
      const end = `= ${field.number}${this.#inline(field.options)}`;
      if (group === undefined) fields.push(`${words(label, printType(field), name, end)};`);
      else groups.push(this.#message(words(label, 'group', group.name, end), group));
    }
    return [fields, groups];
  }

  #enum({ visibility, name, reserved, options, values }: Enum): string {
    const lines = [
      ...this.#reserved(reserved, Infinity),
      ...this.#options(options),
      ...values.map((value) => `${value.name} = ${value.number}${this.#inline(value.options)};`),
    ];
    return block(words(visibility, 'enum', name), [lines]);
  }

  #extends(scope: Scope): string[] {
    if (this.#style === 'ignore_extensions') return [];
    return scope.extends.map(({ type, fields }) => block(`extend ${type}`, this.#fields(fields)));
  }

  #method({ name, input, output, options }: Method): string {
    const [from, to] = [input, output].map(({ isStream, type }) =>
      isStream ? `stream ${type}` : type,
    );
    const head = `rpc ${name} (${from}) returns (${to})`;
    const lines = this.#options(options);
    return `${lines.length === 0 ? head : block(head, [lines]).trimEnd()};`;
  }

  #reserved(statements: readonly Reservation[][], max: number): string[] {
    const print = (each: Reservation): string => {
      if (typeof each !== 'string') return range(each, max);
      return isEdition(this.#file) && /^[A-Za-z_]\w*$/.test(each) ? each : quoted(each);
    };
    return statements.map((list) => `reserved ${list.map(print).join(', ')};`);
  }

  #options(options: readonly Option[]): string[] {
    return this.#kept(options).map((option) => `option ${printOption(option)};\n`);
  }

  #inline(options: readonly Option[]): string {
    const kept = this.#kept(options);
    if (this.#style !== 'normalized')
      kept.sort((a, b) => Number(isPseudoOption(a)) - Number(isPseudoOption(b)));
    const texts = kept.map(printOption);
    return texts.length === 0 ? '' : ` ${inBrackets(texts)}`;
  }

  #kept(options: readonly Option[]): Option[] {
    return options.filter(
      (option) =>
        this.#style !== 'ignore_extensions' ||
        !isCustom(option) ||
        option.path[0].startsWith('(confluent.'),
    );
  }
}

export function printType({ keyType, type }: Field): string {
  return keyType === undefined ? type : `map<${keyType}, ${type}>`;
}

function block(head: string, sections: readonly string[][]): string {
  return `${head} {${paragraphs(sections.map((lines) => lines.map(indented)))}}\n`;
}

function paragraphs(sections: readonly string[][]): string {
  return sections.map((lines) => (lines.length === 0 ? '' : `\n${lines.join('')}`)).join('');
}

function words(...parts: readonly (string | undefined)[]): string {
  return parts.filter((part) => part !== undefined).join(' ');
}

function quoted(text: string): string {
  return printValue(stringValue(text));
}

function range([first, last]: Range, max: number): string {
  return first === last ? `${first}` : `${first} to ${last >= max ? 'max' : last}`;
}
