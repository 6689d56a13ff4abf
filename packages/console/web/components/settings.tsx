/** The settings of a topic, broker or group, with their documentation. Changed ones come first. */
import { useState } from 'preact/hooks';
import { call, type Input, type Output } from '../state/api.ts';
import { useQuery } from '../state/hooks.ts';
import { parameter } from '../state/location.ts';
import { Loaded } from './facts.tsx';
import { Action, Field } from './forms.tsx';
import { Badge } from './layout.tsx';
import { Filter, Table } from './table.tsx';
import { unitHint, withoutUnit, withUnit } from './units.ts';

type Setting = Output<'settings'>[number];
type Owner = Input<'settings'> & { topicId?: string | undefined };

export function Settings({ mayAlter, ...owner }: Owner & { mayAlter: boolean }) {
  const isOwn = ({ source }: Setting): boolean =>
    source === `DYNAMIC_${owner.type.toUpperCase()}_CONFIG`;
  const actions = (each: Setting) =>
    mayAlter &&
    !each.isReadOnly && (
      <>
        <Action
          label="Reset"
          title={`Reset ${each.name}`}
          isAllowed={isOwn(each)}
          target={owner.topicId}
          submit={(_, topicId) => call('alterSetting', { ...owner, topicId, setting: each.name })}
        >
          <p>{resetText(each)}</p>
        </Action>
        <Edit owner={owner} setting={each} />
      </>
    );
  return (
    <>
      <Filter label="Filter settings" />
      <Loaded answer={useQuery('settings', owner, 10_000)}>
        {(all) => (
          <Table
            of="settings"
            keyOf={({ name }) => name}
            rows={all
              .filter(({ name }) => name.includes(parameter('filter').toLowerCase()))
              .sort((a, b) => Number(isOwn(b)) - Number(isOwn(a)))}
            columns={[
              [
                'Setting',
                'name',
                (each) => (
                  <>
                    <strong>{each.name}</strong>
                    <small>{documentationOf(each)}</small>
                  </>
                ),
                'wide',
              ],
              ['Value', 'value', (each) => <Value {...each} />],
              [
                'Source',
                '-source',
                ({ source }) =>
                  source === 'DEFAULT_CONFIG' ? (
                    <span class="muted">default</span>
                  ) : (
                    <Badge text={source.toLowerCase().split('_').slice(0, -1).join(' ')} />
                  ),
              ],
              ['Actions', undefined, actions, 'actions'],
            ]}
          />
        )}
      </Loaded>
    </>
  );
}

function resetText({ name, value, source, synonyms }: Setting): string {
  const next = synonyms.find((each) => each.source !== source);
  if (next === undefined || next.value === null) return 'The default applies again.';
  // A broker's setting may have another name, and another unit.
  return `${name} is ${value} now. Without it, ${next.name}=${next.value} applies.`;
}

/** Apache Kafka's documentation has HTML tags. */
function documentationOf({ documentation }: Setting): string {
  return documentation?.replaceAll(/<\/?(?:a|b|br|code|em|i|li|p|ul)\b[^>]*>/g, ' ') ?? '';
}

function Edit({ owner, setting }: { owner: Owner; setting: Setting }) {
  return (
    <Action
      label="Edit"
      title={`Edit ${setting.name}`}
      target={owner.topicId}
      submit={(values, topicId) =>
        call('alterSetting', {
          ...owner,
          topicId,
          setting: setting.name,
          value: withoutUnit(setting.name, values('value')),
        })
      }
    >
      <ValueField {...setting} />
      <small>{documentationOf(setting)}</small>
    </Action>
  );
}

function ValueField({ name, value, isSensitive }: Setting) {
  const [text, setText] = useState(value ?? '');
  const meaning = withUnit(name, withoutUnit(name, text));
  return (
    <Field
      name="value"
      label="Value"
      value={value}
      type={isSensitive ? 'password' : 'text'}
      onChange={setText}
      hint={`${meaning ? `That is ${meaning}. ` : ''}${unitHint(name)}`}
    />
  );
}

function Value({ name, value, isSensitive }: Setting) {
  const meaning = withUnit(name, value);
  if (meaning === undefined) return <span class="value">{isSensitive ? '(secret)' : value}</span>;
  return (
    <>
      {meaning}
      <span class="value muted">{value}</span>
    </>
  );
}
