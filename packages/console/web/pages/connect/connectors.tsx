/** The connectors and plugins of Connect. */

import { Loaded } from '../../components/facts.tsx';
import { Action } from '../../components/forms.tsx';
import { Badge, Code, Empty, Figures, Heading, LinkTo, Tabs } from '../../components/layout.tsx';
import { Filter, Table } from '../../components/table.tsx';
import { call, type Input, type Output } from '../../state/api.ts';
import { useQuery, useSession } from '../../state/hooks.ts';
import { link, paging, parameter } from '../../state/location.ts';
import { ConnectorForm } from './connector-form.tsx';
import { Troubles } from './problems.tsx';
import { ConnectStates } from './states.tsx';

export function Connectors() {
  const plugin = parameter('plugin');
  const { hasConnect } = useSession();
  if (plugin)
    return (
      <>
        <Heading title="New connector" section="Connect" about={plugin.replace(/.*\./, '')} />
        <ConnectorForm key={plugin} initial={{ 'connector.class': plugin }} />
      </>
    );
  return (
    <>
      <Heading title="Connect" about="Connectors copy data between topics and other systems." />
      {hasConnect ? (
        <Tabs of={{ Connectors: <ConnectorList />, Plugins: <Plugins /> }} />
      ) : (
        <Empty
          title="No Connect worker"
          text="This console knows no worker, so its pages leave out the connectors that may run elsewhere. Set `connect.listener=http://localhost:8083` on this node, or start `odradek console` with `--connect URL`. A console without a login that other machines can reach does not use a worker on localhost."
        />
      )}
    </>
  );
}

function ConnectorList() {
  return (
    <>
      <div class="row apart">
        <Filter label="Filter connectors" />
        {!useSession().isReadOnly && (
          <a class="button primary" href={link(['connect'], { tab: 'plugins' })}>
            New connector
          </a>
        )}
      </div>
      <ConnectStates>
        <Loaded answer={useQuery('connectors', paging())}>
          {(page) => (
            <Table
              of="connectors"
              {...page}
              hint="A source writes to topics, and a sink reads from them."
              columns={[
                ['Connector', 'name', ({ name }) => <LinkTo section="connect" name={name} />],
                ['State', '-severity', ({ state }) => <Badge text={state} />],
                ['Type', 'type', (row) => row.type],
                [
                  'Running tasks',
                  '-runningCount',
                  ({ tasks, runningCount }) => `${runningCount} of ${tasks.length}`,
                  'number',
                ],
              ]}
            />
          )}
        </Loaded>
      </ConnectStates>
    </>
  );
}

function Plugins() {
  const { isReadOnly } = useSession();
  return (
    <Loaded answer={useQuery('plugins', {}, 0)}>
      {(rows) => (
        <Table
          of="plugins"
          rows={rows.map((row) => ({ ...row, name: row.class.split('.').at(-1) }))}
          columns={[
            [
              'Plugin',
              'name',
              (row) => (
                <>
                  <strong>{row.name}</strong>
                  <small>{row.class.split('.').slice(0, -1).join('.')}</small>
                </>
              ),
              'wide',
            ],
            ['Type', 'type', (row) => <Badge text={row.type} />],
            ['Version', 'version', (row) => row.version],
            [
              'Actions',
              undefined,
              (row) =>
                !isReadOnly && (
                  <a
                    class="button"
                    aria-label={`Set up ${row.class}`}
                    href={link(['connect'], { plugin: row.class })}
                  >
                    Set up
                  </a>
                ),
              'actions',
            ],
          ]}
        />
      )}
    </Loaded>
  );
}

export function Connector({ name }: { name: string }) {
  const answer = useQuery('connector', { name });
  const { isReadOnly } = useSession();
  const control = (label: string, action: Input<'controlConnector'>['action']) => (
    <Action
      key={action}
      label={label}
      title={`${label} ${name}`}
      submit={() => call('controlConnector', { name, action })}
    />
  );
  return (
    <>
      <Heading title={name} section="Connect">
        <Action
          label="Delete"
          tone="danger"
          confirm={name}
          submit={() =>
            call('deleteConnector', { name }).then(() => location.assign(link(['connect'])))
          }
        >
          <Leftovers name={name} />
        </Action>
        {control('Restart', 'restart')}
        {control('Stop', 'stop')}
        {answer.value?.connector.state === 'RUNNING'
          ? control('Pause', 'pause')
          : control('Resume', 'resume')}
      </Heading>
      <Loaded answer={answer}>
        {({ connector, tasks, problems, type, state, runningCount }) => (
          <ConnectStates>
            <Figures
              of={{
                Type: type,
                'Running tasks': `${runningCount} of ${tasks.length}`,
                State: <Badge text={state} />,
              }}
            />
            <Troubles name={name} connector={connector} tasks={tasks} problems={problems} />
            <Tabs
              of={{
                Tasks: <Tasks name={name} tasks={tasks} />,
                Offsets: <Offsets name={name} isStopped={connector.state === 'STOPPED'} />,
                Settings: !isReadOnly && <ConnectorSettings name={name} />,
              }}
            />
          </ConnectStates>
        )}
      </Loaded>
    </>
  );
}

/** Shown before the deletion, since nobody can be asked afterwards. */
function Leftovers({ name }: { name: string }) {
  return (
    <Loaded answer={useQuery('connectorLeftovers', { name }, 0)}>
      {({ text }) => text !== '' && <Code text={text} />}
    </Loaded>
  );
}

function Tasks({ name, tasks }: Pick<Output<'connector'>, 'name' | 'tasks'>) {
  return (
    <Table
      of="tasks"
      rows={tasks}
      keyOf={({ id }) => String(id)}
      columns={[
        ['Task', 'id', ({ id }) => id],
        ['State', 'shownState', (task) => <Badge text={task.shownState} />],
        ['Worker', 'worker_id', (row) => row.worker_id],
        [
          'Actions',
          undefined,
          ({ id: task }) => (
            <Action
              label="Restart"
              title={`Restart task ${task}`}
              submit={() => call('restartTask', { name, task })}
            />
          ),
          'actions',
        ],
      ]}
    />
  );
}

function Offsets({ name, isStopped }: { name: string; isStopped: boolean }) {
  return (
    <Loaded answer={useQuery('connectorOffsets', { name, ...paging() }, 5000)}>
      {(page) => (
        <>
          <div class="row apart">
            <p class="muted">
              Where the connector continues after a restart.{' '}
              {!isStopped && 'Only a stopped connector can be reset.'}
            </p>
            <Action
              label="Reset offsets"
              tone="danger"
              confirm={name}
              isAllowed={isStopped && page.count > 0}
              submit={() => call('resetConnectorOffsets', { name })}
            >
              <p>The connector forgets what it has copied, and starts as a new one would.</p>
            </Action>
          </div>
          <Table
            of="offsets"
            {...page}
            hint="The connector has not committed anything yet."
            columns={[
              ['Partition', 'partition', (row) => row.partition, 'wide'],
              ['Offset', 'offset', (row) => row.offset, 'wide'],
            ]}
          />
        </>
      )}
    </Loaded>
  );
}

function ConnectorSettings({ name }: { name: string }) {
  return (
    <Loaded answer={useQuery('connectorConfig', { name }, 0)}>
      {(config) => <ConnectorForm key={JSON.stringify(config)} name={name} initial={config} />}
    </Loaded>
  );
}
