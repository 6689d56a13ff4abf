/** The places of a JSON schema that can have tags, with paths such as `object.address.object.city`. */
import { isObject } from '../model/json-text.ts';
import { Budget, withinLimits } from '../model/limits.ts';
import { type Taggable, taggableJson } from '../model/tags.ts';
import { combinators } from './schema/node.ts';

export function taggables(root: unknown): Taggable[] {
  const found: Taggable[] = [];
  const budget = new Budget();
  withinLimits(() => visit(root, '', 'sr_record'));
  return found;

  function visit(json: unknown, scope: string, entityType: 'sr_record' | 'sr_field'): void {
    if (!isObject(json)) return;
    budget.spend(scope.length / 32);
    const isRecord = json['type'] === 'object' || 'properties' in json;
    if (entityType === 'sr_field')
      found.push(taggableJson(json, { entityPath: scope.slice(0, -1), entityType }));
    else if (isRecord) found.push(taggableJson(json, { entityPath: `${scope}object`, entityType }));
    const inner = (schema: unknown, step: string): void =>
      visit(schema, `${scope}${step}.`, 'sr_record');
    for (const [key, property] of entriesOf(json['properties']))
      visit(property, `${scope}object.${key}.`, 'sr_field');
    for (const keyword of combinators) {
      for (const [index, member] of entriesOf(json[keyword]))
        inner(member, `${keyword.toLowerCase()}.${index}`);
    }
    for (const keyword of ['definitions', '$defs']) {
      for (const [name, definition] of entriesOf(json[keyword]))
        inner(definition, `${isRecord ? 'object.' : ''}${keyword}.${name}`);
    }
    for (const keyword of ['if', 'then', 'else']) inner(json[keyword], `conditional.${keyword}`);
    inner(json['items'], 'array');
    inner(json['not'], 'not');
  }
}

function entriesOf(json: unknown): [string, unknown][] {
  return typeof json === 'object' && json !== null ? Object.entries(json) : [];
}
