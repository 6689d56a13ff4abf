import {
  bySchema,
  type ConfigOf,
  fieldOf,
  type Header,
  isNull,
  isStruct,
  setting,
  type Typed,
  transform,
} from '@odradek/connect';
import { isChangeEvent, partOf, withFields, withValues } from './event-fields.ts';
import { truncateDropped } from './problems.ts';

const settings = {
  'delete.tombstone.handling.mode': setting.oneOf(
    'tombstone',
    'drop',
    'rewrite',
    'rewrite-with-tombstone',
    'delete-to-tombstone',
  )(
    'What a delete event is turned into, by default one tombstone. `rewrite` keeps the values of the old row that the event contains, and adds the field `__deleted` to all rows. In PostgreSQL without REPLICA IDENTITY FULL, the event contains only the key, and the other columns are null or zero.',
    null,
  ),
  'delete.handling.mode': setting.oneOf(
    'drop',
    'rewrite',
    'none',
  )(
    'An older alternative to `delete.tombstone.handling.mode` that determines how delete events are handled.',
    null,
  ),
  'drop.tombstones': setting.boolean(
    'An older alternative to `delete.tombstone.handling.mode` that determines whether tombstones are dropped.',
    null,
  ),
  'add.fields': setting.list(
    'Fields of the event to add, such as `op,table,source.ts_ms:time`.',
    '',
  ),
  'add.fields.prefix': setting.string('The prefix for the names of the added fields.', '__'),
  'add.headers': setting.list('Fields of the event to add as headers.', ''),
  'add.headers.prefix': setting.string('The prefix for the names of the added headers.', '__'),
  'route.by.field': setting.string('A column whose value is used as the topic name.', ''),
};

export const extractNewRecordState = transform({
  name: 'io.debezium.transforms.ExtractNewRecordState',
  summary: 'Replaces a change event with the state of the row after the change.',
  settings,
  unsupported: { 'drop.fields.header.name': 'use the transform ReplaceField' },
  otherSettings: ['drop.fields.from.key', 'drop.fields.keep.schema.compatible'],

  create(config, task) {
    const { deletes, keepsTombstones } = deleteHandling(config);
    const fields = selection(config['add.fields'], config['add.fields.prefix']);
    const headers = selection(config['add.headers'], config['add.headers.prefix']);
    const added = (event: Typed): readonly Header[] =>
      deletes === 'rewrite'
        ? [{ key: '__deleted', value: String(partOf(event, 'op').value === 'd') }, ...fields(event)]
        : fields(event);
    const schemaOf = bySchema((schema) => {
      const event = { value: null, schema };
      const row = partOf(event, 'after').schema;
      return row && withFields(row, added(event));
    });

    return (record) => {
      const { value, valueSchema: schema } = record;
      if (isNull(value)) return keepsTombstones ? record : null;
      if (!isChangeEvent(value)) return record;
      if (value['op'] === 't')
        task?.setProblem(
          truncateDropped(record.topic),
          `the table of ${record.topic} was truncated, which plain rows cannot express, so its copy still has the earlier rows`,
        );
      const isDelete = value['op'] === 'd';
      const row = value[isDelete ? 'before' : 'after'];
      if (!isStruct(row) || (isDelete && deletes === 'drop')) return null;
      const isTombstone = isDelete && deletes === 'none';
      return {
        ...record,
        topic: String(fieldOf(row, config['route.by.field']) ?? record.topic),
        headers: [...(record.headers ?? []), ...headers({ value, schema })],
        value: isTombstone ? null : withValues(row, added({ value, schema })),
        valueSchema: isTombstone ? undefined : schema && schemaOf(schema),
      };
    };
  },
});

function deleteHandling(config: ConfigOf<typeof settings>) {
  const {
    'delete.tombstone.handling.mode': mode,
    'delete.handling.mode': older,
    'drop.tombstones': drops,
  } = config;
  if (mode === null && (older ?? drops) !== null)
    return { deletes: older ?? 'drop', keepsTombstones: drops === false };
  if (mode === 'rewrite-with-tombstone') return { deletes: 'rewrite', keepsTombstones: true };
  return { deletes: mode === 'drop' || mode === 'rewrite' ? mode : 'none', keepsTombstones: false };
}

/** A plain name that the envelope does not have is one of `source`. */
function selection(entries: readonly string[], prefix: string): (event: Typed) => Header[] {
  const paths = entries.map((entry) => {
    const [name = '', alias = name.replaceAll('.', '_')] = entry.split(':');
    return {
      key: prefix + alias,
      path: /\.|^(op|ts_[mun]s)$/.test(name) ? name.split('.') : ['source', name],
    };
  });
  return (event) => paths.map(({ key, path }) => ({ key, ...path.reduce(partOf, event) }));
}
