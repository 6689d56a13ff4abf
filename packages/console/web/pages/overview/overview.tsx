/** The first page: is all well, and if not, what to do. Each part loads, and can fail, by itself. */

import { Chart } from '../../components/chart.tsx';
import { Fact, Lag, Loaded, Sum, Unknown, waitText } from '../../components/facts.tsx';
import { bytes, count, rate } from '../../components/format.ts';
import { Badge, Card, Code, Figures, Heading, LinkTo } from '../../components/layout.tsx';
import { Table } from '../../components/table.tsx';
import type { Output } from '../../state/api.ts';
import { type Answer, useQuery, useSession } from '../../state/hooks.ts';
import { link } from '../../state/location.ts';
import { ConnectStates } from '../connect/states.tsx';
import { Health } from './health.tsx';

export function Overview() {
  const { clusterId, hasConnect } = useSession();
  const cluster = useQuery('overview', {});
  const brokers = useQuery('brokers', {});
  const connectors = useQuery('connectorSummary', {}, 5000);
  const down = brokers.value?.filter(({ state }) => state !== 'Online') ?? [];
  const concerns = [
    ...down.map(({ id, state }) => `Broker ${id} is ${state.toLowerCase()}`),
    ...(connectors.value?.failedCount
      ? [`Failed connectors: ${connectors.value.failedCount}`]
      : []),
  ];
  return (
    <>
      <Heading title="Overview" about={`Cluster ${clusterId}`} />
      <Counts cluster={cluster} brokers={brokers} />
      <Health
        concerns={concerns}
        isRestKnown={[brokers, connectors].every(({ value, error }) => value && !error)}
      />
      <div class="columns">
        <Throughput />
        <WorstGroups />
        {hasConnect && <Connectors answer={connectors} />}
        <Card title="Connect a client">
          <p class="muted">
            Any Kafka client works with this setting. New to event streaming?{' '}
            <a href={link(['tour'])}>Take the tour</a>.
          </p>
          <Loaded answer={cluster}>
            {({ addresses }) => (
              <Code text={`bootstrap.servers=${addresses.slice(0, 3).join(',')}`} />
            )}
          </Loaded>
        </Card>
      </div>
    </>
  );
}

function Counts({
  cluster,
  brokers,
}: {
  cluster: Answer<Output<'overview'>>;
  brokers: Answer<Output<'brokers'>>;
}) {
  const online = (all: Output<'brokers'>) => {
    const onlineCount = all.filter(({ state }) => state === 'Online').length;
    return (
      <a class={onlineCount < all.length ? 'alarm' : ''} href={link(['cluster'])}>
        {onlineCount} of {all.length}
      </a>
    );
  };
  const groups = ({ groupCount }: Output<'overview'>) =>
    groupCount === undefined ? (
      <Unknown reason="A broker did not list its groups." />
    ) : (
      <a href={link(['groups'])}>{count(groupCount)}</a>
    );
  return (
    <Figures
      of={{
        'Brokers online': <Fact answer={brokers}>{online}</Fact>,
        Topics: (
          <Fact answer={cluster}>
            {(all) => <a href={link(['topics'])}>{count(all.topicCount)}</a>}
          </Fact>
        ),
        Partitions: <Fact answer={cluster}>{(all) => count(all.partitionCount)}</Fact>,
        Groups: <Fact answer={cluster}>{groups}</Fact>,
        Stored: (
          <Fact answer={cluster}>
            {(all) => (
              <a
                href={link(['topics'], { sort: '-bytes' })}
                aria-label={all.bytes === undefined ? 'Topics by size' : undefined}
              >
                <Sum of={all.bytes} isPartial={all.isSizePartial} format={bytes} />
              </a>
            )}
          </Fact>
        ),
      }}
    />
  );
}

function Throughput() {
  return (
    <Card title="Messages per second" more={['All topics', link(['topics'], { sort: '-rate' })]}>
      <Loaded answer={useQuery('throughput', {}, 5000)}>
        {({ chart, busiest }) => (
          <>
            <Chart points={chart} />
            <Table
              of="topics"
              rows={busiest}
              columns={[
                [
                  'Busiest topics',
                  'name',
                  ({ name }) => <LinkTo section="topics" name={name} />,
                  'label',
                ],
                ['Messages/s', '-rate', (row) => rate(row.rate), 'number'],
                [
                  'Size',
                  '-bytes',
                  (row) => <Sum of={row.bytes} isPartial={row.isSizePartial} format={bytes} />,
                  'number',
                ],
              ]}
            />
          </>
        )}
      </Loaded>
    </Card>
  );
}

function WorstGroups() {
  return (
    <Card title="Lag of all groups" more={['All groups', link(['groups'], { sort: '-waitMs' })]}>
      <Loaded answer={useQuery('lag', {}, 5000)}>
        {({ chart, worst, groupCount, partialCount, hasShareGroups }) => (
          <>
            <Chart points={chart} />
            <Table
              of={groupCount === 0 ? 'groups' : 'groups with lag'}
              rows={worst}
              columns={[
                [
                  'Furthest behind',
                  'id',
                  ({ id }) => <LinkTo section="groups" name={id} />,
                  'label',
                ],
                ['Lag', '-lag', (row) => <Lag {...row} />, 'number'],
                ['Behind by', '-waitMs', waitText, 'number'],
              ]}
            />
            {partialCount > 0 && (
              <p class="notice warning">
                Groups whose lag is not fully known: {count(partialCount)}
              </p>
            )}
            {hasShareGroups && <small>The chart leaves out share groups.</small>}
          </>
        )}
      </Loaded>
    </Card>
  );
}

function Connectors({ answer }: { answer: Answer<Output<'connectorSummary'>> }) {
  const { count: total, runningCount } = answer.value ?? {};
  return (
    <Card
      title={total ? `Connectors: ${runningCount} of ${total} running` : 'Connectors'}
      more={['All connectors', link(['connect'], { sort: '-severity' })]}
    >
      <Loaded answer={answer}>
        {({ rows }) => (
          <ConnectStates isEmpty={rows.length === 0}>
            <Table
              of="connectors"
              rows={rows}
              columns={[
                [
                  'Connector',
                  'name',
                  ({ name }) => <LinkTo section="connect" name={name} />,
                  'label',
                ],
                ['State', '-severity', ({ state }) => <Badge text={state} />],
                [
                  'Tasks',
                  '-runningCount',
                  (row) => `${row.runningCount} of ${row.tasks.length}`,
                  'number',
                ],
              ]}
            />
          </ConnectStates>
        )}
      </Loaded>
    </Card>
  );
}
