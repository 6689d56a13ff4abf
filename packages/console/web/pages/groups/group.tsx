/** One group, of any of the four kinds. */
import { Chart } from '../../components/chart.tsx';
import { Lag, Loaded, waitText } from '../../components/facts.tsx';
import { count, duration, rate } from '../../components/format.ts';
import { Action } from '../../components/forms.tsx';
import { Badge, Card, Figures, Heading, LinkTo, Tabs } from '../../components/layout.tsx';
import { Settings } from '../../components/settings.tsx';
import { Table } from '../../components/table.tsx';
import { call, type Output } from '../../state/api.ts';
import { may, useQuery, useSession } from '../../state/hooks.ts';
import { link, paging } from '../../state/location.ts';
import { Reset } from './reset.tsx';
import { Topology } from './topology.tsx';

const outlooks = {
  'caught up': 'Yes',
  'keeping up': 'Keeping up',
  'not gaining': 'Not gaining',
  'falling behind': 'Falling behind',
  unknown: '–',
};

export function Group({ name: id }: { name: string }) {
  const { isReadOnly } = useSession();
  const answer = useQuery('group', { id, ...paging() });
  const { value } = answer;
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
          {id.startsWith('connect-') && (
            <p class="notice warning">
              A sink connector named {id.slice('connect-'.length)} keeps its position here. If it
              still exists, it may write all messages again when it goes on.
            </p>
          )}
        </Action>
      </Heading>
      <Loaded answer={answer}>
        {(group) => (
          <>
            <Figures
              of={{
                Lag: <Lag {...group} />,
                'Behind by': waitText(group),
                'Messages/s': rate(group.rate),
                'Caught up': outlookText(group.outlook),
                Members: group.members.length,
                State: <Badge text={group.state} />,
              }}
            />
            {group.deletedCount > 0 && (
              <p class="notice warning">
                The lag includes {count(group.deletedCount)} messages that were deleted before the
                group read them.
              </p>
            )}
            <Tabs
              of={{
                Topology: group.topology && <Topology group={group} />,
                Lag: (
                  <>
                    <Card title="Lag over time">
                      <Chart points={group.chart} />
                    </Card>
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

function Offsets({ partitions, type, isLagPartial }: Output<'group'>) {
  return (
    <Table
      of="offsets"
      {...partitions}
      hint={
        isLagPartial
          ? 'They cannot be fetched at the moment.'
          : 'The group has not committed anything yet.'
      }
      columns={[
        ['Topic', 'topic', ({ topic }) => <LinkTo section="topics" name={topic} />],
        ['Partition', 'partition', (row) => row.partition, 'number'],
        [
          'Lag',
          '-lag',
          ({ lag, end }) => <Lag lag={lag} isLagPartial={end !== 0 && lag === undefined} />,
          'number',
        ],
        ['Behind by', '-waitMs', waitText, 'number'],
        [
          type === 'share' ? 'Start offset' : 'Committed',
          '-committed',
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
        ['End offset', '-end', (row) => count(row.end), 'number'],
        ['Client', 'clientId', (row) => row.clientId ?? <span class="muted">none</span>],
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
        ['Client', 'clientId', (row) => <strong>{row.clientId}</strong>],
        ['Host', 'host', (row) => row.host],
        [
          'Assigned',
          '-partitionCount',
          ({ tasks, partitionCount }) =>
            tasks
              ? `active tasks: ${tasks.active.length}, standby: ${tasks.standby.length}`
              : `partitions: ${partitionCount}`,
        ],
        ['Member id', 'memberId', (row) => row.memberId, 'code'],
      ]}
    />
  );
}

function outlookText(outlook: Output<'group'>['outlook']): string {
  return outlook.type === 'catching up' ? `in ${duration(outlook.inMs)}` : outlooks[outlook.type];
}
