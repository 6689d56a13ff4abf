/** The settings of a topic, broker or group, with their documentation. Changed ones come first. */
import { call, type Input, type Output } from '../state/api.ts';
import { useQuery } from '../state/hooks.ts';
import { parameter } from '../state/location.ts';
import { Action, Field } from './forms.tsx';
import { Badge, Loaded } from './layout.tsx';
import { Filter, Table } from './table.tsx';

type Setting = Output<'settings'>[number];

export function Settings({ mayAlter, ...owner }: Input<'settings'> & { mayAlter: boolean }) {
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
          submit={() => call('alterSetting', { ...owner, setting: each.name })}
        >
          <p>The default applies again.</p>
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
                (each) => (
                  <>
                    <strong>{each.name}</strong>
                    <small>{documentationOf(each)}</small>
                  </>
                ),
                'wide',
              ],
              [
                'Value',
                (each) => <span class="value">{each.isSensitive ? '(secret)' : each.value}</span>,
              ],
              [
                'Source',
                ({ source }) =>
                  source === 'DEFAULT_CONFIG' ? (
                    <span class="muted">default</span>
                  ) : (
                    <Badge text={source.toLowerCase().split('_').slice(0, -1).join(' ')} />
                  ),
              ],
              ['Actions', actions, 'actions'],
            ]}
          />
        )}
      </Loaded>
    </>
  );
}

/** Apache Kafka's documentation has HTML tags. */
function documentationOf({ documentation }: Setting): string {
  return documentation?.replaceAll(/<\/?(?:a|b|br|code|em|i|li|p|ul)\b[^>]*>/g, ' ') ?? '';
}

function Edit({ owner, setting }: { owner: Input<'settings'>; setting: Setting }) {
  return (
    <Action
      label="Edit"
      title={`Edit ${setting.name}`}
      submit={(values) =>
        call('alterSetting', { ...owner, setting: setting.name, value: values('value') })
      }
    >
      <Field
        name="value"
        label="Value"
        value={setting.value}
        type={setting.isSensitive ? 'password' : 'text'}
        hint={documentationOf(setting)}
      />
    </Action>
  );
}
