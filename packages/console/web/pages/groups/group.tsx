/** One group, of any of the four kinds. */
import { Chart } from '../../components/chart.tsx';
import { count, duration } from '../../components/format.ts';
import { Action } from '../../components/forms.tsx';
import { Badge, Figures, Heading, LinkTo, Loaded, Tabs } from '../../components/layout.tsx';
import { Settings } from '../../components/settings.tsx';
import { Table } from '../../components/table.tsx';
import { call, type Output } from '../../state/api.ts';
import { may, useQuery, useSession } from '../../state/hooks.ts';
import { link, paging } from '../../state/location.ts';
import { track, trendOf } from '../../state/series.ts';
import { Reset } from './reset.tsx';
import { Topology } from './topology.tsx';

export function Group({ name: id }: { name: string }) {
  const { isReadOnly } = useSession();
  const answer = useQuery('group', { id, ...paging() });
  const { value, atMs } = answer;
  const lags = track(`lag/${id}`, atMs, value?.lag);
  const rate = trendOf(track(`committed/${id}`, atMs, value?.committedSum));
  return (
    <>
      <Heading
        title={id}
        section="Groups"
        about={value ? `A ${value.type} group, coordinated by broker ${value.coordinator.id}.` : ''}
      >
        <Action
          label="Delete"
          tone="danger"
          confirm={id}
          isAllowed={value !== undefined && may(value, 'delete')}
          submit={() => call('deleteGroup', { id }).then(() => location.assign(link(['groups'])))}
        >
          <p>Deletes the group and its offsets. It must have no members.</p>
        </Action>
      </Heading>
      <Loaded answer={answer}>
        {(group) => (
          <>
            <Figures
              of={{
                Lag: count(group.lag),
                'Messages/s': count(rate),
                'Caught up': forecastOf(group.lag, trendOf(lags)),
                Members: group.members.length,
                State: <Badge text={group.state} />,
              }}
            />
            <Tabs
              of={{
                Topology: group.topology && <Topology group={group} atMs={atMs} />,
                Lag: (
                  <>
                    <Chart title="Lag over time" series={lags} />
                    <Offsets {...group} />
                  </>
                ),
                Members: <Members {...group} />,
                Reset: !isReadOnly && may(group, 'read') && <Reset {...group} />,
                Settings: group.type !== 'classic' && (
                  <Settings type="group" name={id} mayAlter={may(group, 'alter_configs')} />
                ),
              }}
            />
          </>
        )}
      </Loaded>
    </>
  );
}

function Offsets({ partitions, type }: Output<'group'>) {
  return (
    <Table
      of="offsets"
      {...partitions}
      hint="The group has not committed anything yet."
      columns={[
        ['Topic', ({ topic }) => <LinkTo section="topics" name={topic} />],
        ['Partition', (row) => row.partition, 'number'],
        ['Lag', (row) => count(row.lag), 'number'],
        [
          type === 'share' ? 'Start offset' : 'Committed',
          ({ topic, partition, committed: at }) => (
            <a
              title="Show the messages from here on"
              href={link(['topics', topic], { from: 'offset', partition, at })}
            >
              {count(at)}
            </a>
          ),
          'number',
        ],
        ['End offset', (row) => count(row.end), 'number'],
        ['Client', (row) => row.clientId ?? <span class="muted">none</span>],
      ]}
    />
  );
}

function Members({ members }: Output<'group'>) {
  return (
    <Table
      of="members"
      rows={members}
      hint="No consumer of this group is running."
      columns={[
        ['Client', (row) => <strong>{row.clientId}</strong>],
        ['Host', (row) => row.host],
        [
          'Assigned',
          ({ tasks, partitionCount }) =>
            tasks
              ? `active tasks: ${tasks.active.length}, standby: ${tasks.standby.length}`
              : `partitions: ${partitionCount}`,
        ],
        ['Member id', (row) => row.memberId, 'code'],
      ]}
    />
  );
}

function forecastOf(lag: number | undefined, trend: number | undefined): string {
  if (lag === 0) return 'Yes';
  if (lag === undefined || trend === undefined) return '–';
  if (trend < 0) return `in ${duration((1000 * lag) / -trend)}`;
  return trend === 0 ? 'Not gaining' : 'Falling behind';
}
