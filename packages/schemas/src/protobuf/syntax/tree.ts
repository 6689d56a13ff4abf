/** The syntax tree of a `.proto` file. Names are as written; `linking` resolves them. */

export interface ProtoFile extends Scope {
  /** `proto2`, `proto3`, or the year of an edition. Without it, a file is proto2. */
  syntax: string | undefined;
  package: string;
  imports: { readonly path: string; readonly modifier: string | undefined }[];
  services: Service[];
}

/** What both files and messages can contain. */
export interface Scope {
  options: Option[];
  messages: Message[];
  enums: Enum[];
  extends: { readonly type: string; readonly fields: Field[] }[];
}

export interface Message extends Scope {
  name: string;
  visibility?: string | undefined;
  /** Including the members of oneofs. */
  fields: Field[];
  oneofs: { readonly name: string; readonly options: Option[] }[];
  /** One list for each statement. */
  reserved: Reservation[][];
  extensions: { readonly ranges: Range[]; readonly options: Option[] }[];
}

export interface Field {
  label: string | undefined;
  /** For a map, the type of its values. */
  type: string;
  keyType?: string | undefined;
  name: string;
  number: number;
  /** Including `default` and `json_name`. */
  options: Option[];
  oneof?: string | undefined;
  /** The body of a proto2 group. */
  group?: Message | undefined;
}

export interface Enum {
  name: string;
  visibility?: string | undefined;
  values: { readonly name: string; readonly number: number; readonly options: Option[] }[];
  options: Option[];
  reserved: Reservation[][];
}

export interface Service {
  name: string;
  options: Option[];
  methods: Method[];
}

export interface Method {
  name: string;
  input: { readonly type: string; readonly isStream: boolean };
  output: Method['input'];
  options: Option[];
}

/** Both ends are included; `max` is `Infinity`. */
export type Range = readonly [first: number, last: number];

export type Reservation = Range | string;

export interface Option {
  /** `(a.b).c` is `['(a.b)', 'c']`. */
  readonly path: readonly [string, ...string[]];
  readonly value: OptionValue;
}

export type OptionValue =
  /** A number, a boolean or an enum value. */
  | { readonly kind: 'word'; readonly text: string }
  | { readonly kind: 'string'; readonly bytes: Buffer }
  | { readonly kind: 'list'; readonly items: readonly OptionValue[] }
  | { readonly kind: 'message'; readonly entries: readonly OptionEntry[] };

export type OptionEntry = readonly [key: string, value: OptionValue];

export const FIELD_NUMBER_MAX = 2 ** 29 - 1;
export const ENUM_NUMBER_MAX = 2 ** 31 - 1;

/** With their numbers in descriptors. */
export const scalarTypes: ReadonlyMap<string, number> = new Map(
  Object.entries({
    double: 1,
    float: 2,
    int64: 3,
    uint64: 4,
    int32: 5,
    fixed64: 6,
    fixed32: 7,
    bool: 8,
    string: 9,
    bytes: 12,
    uint32: 13,
    sfixed32: 15,
    sfixed64: 16,
    sint32: 17,
    sint64: 18,
  }),
);

export function isEdition({ syntax = 'proto2' }: ProtoFile): boolean {
  return !syntax.startsWith('proto');
}

export function joined(scope: string, name: string): string {
  return scope === '' ? name : `${scope}.${name}`;
}

/** The messages that are declared directly in a scope, followed by its groups. */
export function messagesIn(scope: ProtoFile | Message): Message[] {
  const fields = [
    ...('fields' in scope ? scope.fields : []),
    ...scope.extends.flatMap((each) => each.fields),
  ];
  return [...scope.messages, ...fields.flatMap(({ group }) => group ?? [])];
}

/** The default JSON name of a field. */
export function camelCase(name: string): string {
  return name.replace(/_+(.?)/g, (_, letter: string) => letter.toUpperCase());
}
