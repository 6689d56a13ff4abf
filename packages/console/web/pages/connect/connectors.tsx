/** The connectors and plugins of Connect. */
import { Action } from '../../components/forms.tsx';
import {
  Badge,
  Card,
  Code,
  Empty,
  Figures,
  Heading,
  LinkTo,
  Loaded,
  Tabs,
} from '../../components/layout.tsx';
import { Filter, Table } from '../../components/table.tsx';
import { call, type Input } from '../../state/api.ts';
import { useQuery, useSession } from '../../state/hooks.ts';
import { link, paging, parameter } from '../../state/location.ts';
import { ConnectorForm } from './connector-form.tsx';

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
          text="Set `connect.listener=http://localhost:8083` on this node, or start `odradek console` with `--connect URL`. A console without a login that other machines can reach does not use a worker on localhost."
        />
      )}
    </>
  );
}

type Part = { readonly state: string; readonly trace?: string | undefined };

/** A running connector or task has a trace while something keeps it from its work. */
function stateOf(part: Part, ...tasks: readonly Part[]): string {
  const hasProblems = part.state === 'RUNNING' && [part, ...tasks].some(({ trace }) => trace);
  return hasProblems ? 'RUNNING with problems' : part.state;
}

function Trace({ of, state, trace }: Part & { of: string }) {
  if (!trace) return null;
  return (
    <Card title={`${of} ${state === 'RUNNING' ? 'has problems' : 'failed'}`}>
      <Code text={trace} />
    </Card>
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
      <Loaded answer={useQuery('connectors', paging())}>
        {(page) => (
          <Table
            of="connectors"
            {...page}
            hint="A source writes to topics, and a sink reads from them."
            columns={[
              ['Connector', ({ name }) => <LinkTo section="connect" name={name} />],
              [
                'State',
                (row) => (
                  <Badge
                    text={
                      row.tasks.some(({ state }) => state === 'FAILED')
                        ? 'FAILED'
                        : stateOf(row.connector, ...row.tasks)
                    }
                  />
                ),
              ],
              ['Type', (row) => row.type],
              [
                'Running tasks',
                ({ tasks }) =>
                  `${tasks.filter(({ state }) => state === 'RUNNING').length} of ${tasks.length}`,
                'number',
              ],
            ]}
          />
        )}
      </Loaded>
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
          rows={rows}
          columns={[
            ['Plugin', (row) => <strong title={row.class}>{row.class.split('.').at(-1)}</strong>],
            ['Type', (row) => <Badge text={row.type} />],
            ['Version', (row) => row.version],
            [
              'Actions',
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
        />
        {control('Restart', 'restart')}
        {control('Stop', 'stop')}
        {answer.value?.connector.state === 'RUNNING'
          ? control('Pause', 'pause')
          : control('Resume', 'resume')}
      </Heading>
      <Loaded answer={answer}>
        {({ connector, tasks, type }) => (
          <>
            <Figures
              of={{
                Type: type,
                Tasks: tasks.length,
                State: <Badge text={stateOf(connector, ...tasks)} />,
              }}
            />
            <Trace of="The connector" {...connector} />
            {tasks.map((task) => (
              <Trace of={`Task ${task.id}`} {...task} />
            ))}
            <Tabs
              of={{
                Tasks: (
                  <Table
                    of="tasks"
                    rows={tasks}
                    columns={[
                      ['Task', ({ id }) => id],
                      ['State', (task) => <Badge text={stateOf(task)} />],
                      ['Worker', (row) => row.worker_id],
                    ]}
                  />
                ),
                Settings: !isReadOnly && <ConnectorSettings name={name} />,
              }}
            />
          </>
        )}
      </Loaded>
    </>
  );
}

function ConnectorSettings({ name }: { name: string }) {
  return (
    <Loaded answer={useQuery('connectorConfig', { name }, 0)}>
      {(config) => <ConnectorForm name={name} initial={config} />}
    </Loaded>
  );
}
