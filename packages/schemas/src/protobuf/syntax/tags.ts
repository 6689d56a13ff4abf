/** Tags, which Protobuf schemas keep in the options `confluent.message_meta` and `field_meta`. */
import type { Taggable } from '../../model/tags.ts';
import { entriesOf, optionValues, stringValue, textOf } from './options.ts';
import { type Field, joined, type Message, type Scope } from './tree.ts';

/** Paths are without the package. */
export function taggables({ messages }: Scope, scope = ''): Taggable[] {
  return messages.flatMap((message) => {
    const path = joined(scope, message.name);
    return [
      taggable(message, path),
      ...message.fields.map((field) => taggable(field, `${path}.${field.name}`)),
      ...taggables(message, path),
    ];
  });
}

export function tagsOf(owner: Message | Field): string[] {
  return optionValues(owner.options, metaOption(owner), 'tags').map(textOf);
}

export function parametersOf(field: Field): Record<string, string> {
  const pairs = optionValues(field.options, metaOption(field), 'params').map((pair) => {
    const parts = new Map(entriesOf(pair).map(([key, value]) => [key, textOf(value)]));
    return [parts.get('key') ?? '', parts.get('value') ?? ''] as const;
  });
  return Object.fromEntries(pairs);
}

function metaOption(owner: Message | Field): string {
  return 'fields' in owner ? '(confluent.message_meta)' : '(confluent.field_meta)';
}

function taggable(owner: Message | Field, entityPath: string): Taggable {
  const name = metaOption(owner);
  return {
    schemaEntity: { entityPath, entityType: 'fields' in owner ? 'sr_record' : 'sr_field' },
    tags: tagsOf(owner),
    replaceTags: (tags) => {
      const entries = optionValues(owner.options, name)
        .flatMap(entriesOf)
        .filter(([key]) => key !== 'tags');
      if (tags.length > 0) entries.push(['tags', { kind: 'list', items: tags.map(stringValue) }]);
      owner.options = owner.options.filter((option) => optionValues([option], name).length === 0);
      if (entries.length > 0)
        owner.options.push({ path: [name], value: { kind: 'message', entries } });
    },
  };
}
