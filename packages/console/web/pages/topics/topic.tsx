/** One topic. */
import { Chart } from '../../components/chart.tsx';
import { Loaded, Sum } from '../../components/facts.tsx';
import { bytes, count, rate } from '../../components/format.ts';
import { Action, Field } from '../../components/forms.tsx';
import { Badge, Card, Empty, Figures, Heading, LinkTo, Tabs } from '../../components/layout.tsx';
import { ReplicaStates } from '../../components/outage.tsx';
import { Settings } from '../../components/settings.tsx';
import { type Column, Table } from '../../components/table.tsx';
import { call, type Output } from '../../state/api.ts';
import { may, useQuery, useSession } from '../../state/hooks.ts';
import { link, paging } from '../../state/location.ts';
import { MovePartition } from '../cluster/moves.tsx';
import { Messages } from '../messages/messages.tsx';
import { Produce } from '../messages/produce.tsx';
import { Acls } from '../security.tsx';
import { Consumers, TopicSchemas } from './relations.tsx';
import { TopicTables } from './tables.tsx';
import { MessageCount, Retention } from './topics.tsx';

interface TopicProps {
  readonly name: string;
  readonly topic: Output<'topic'>;
}

export function Topic({ name }: { name: string }) {
  const answer = useQuery('topic', { topic: name, ...paging() });
  const session = useSession();
  return (
    <>
      <Heading title={name} section="Topics">
        {answer.value && <TopicActions name={name} topic={answer.value} />}
      </Heading>
      <Loaded answer={answer}>
        {(topic) => (
          <>
            <Figures
              of={{
                Messages: <MessageCount {...topic} />,
                'Messages/s': rate(topic.rate),
                ...sizesOf(topic),
                Retention: <Retention {...topic} />,
                Partitions: count(topic.partitionCount),
                Status: <Badge text={topic.status} />,
              }}
            />
            <TopicTables topic={name} />
            <Tabs
              of={{
                Messages: may(topic, 'read') ? (
                  <Messages
                    topic={name}
                    topicId={topic.id}
                    mayResend={may(topic, 'write') && !topic.isMasked}
                  />
                ) : (
                  <Empty
                    title="You may not read this topic"
                    text="An administrator can grant `Read` on it."
                  />
                ),
                Partitions: (
                  <>
                    <Card title="Messages per second">
                      <Chart points={topic.chart} />
                    </Card>
                    <ReplicaStates>
                      <Partitions name={name} topic={topic} />
                    </ReplicaStates>
                  </>
                ),
                Consumers: <Consumers topic={name} />,
                Schema: session.hasRegistry && <TopicSchemas topic={name} />,
                ACLs: may(session, 'describe') && (
                  <Acls topic={name} isAllowed={may(session, 'alter')} />
                ),
                Settings: may(topic, 'describe_configs') && (
                  <Settings
                    type="topic"
                    name={name}
                    topicId={topic.id}
                    mayAlter={may(topic, 'alter_configs')}
                  />
                ),
              }}
            />
          </>
        )}
      </Loaded>
    </>
  );
}

function TopicActions({ name, topic }: TopicProps) {
  const removal = {
    tone: 'danger',
    confirm: name,
    target: topic.id,
    isAllowed: may(topic, 'delete'),
  } as const;
  const loss = topic.loss && <p class="notice bad">{topic.loss}</p>;
  return (
    <>
      <Action
        {...removal}
        label="Delete"
        submit={(_, topicId) =>
          call('deleteTopic', { topic: name, topicId }).then(() =>
            location.assign(link(['topics'])),
          )
        }
      >
        <p>Deletes the topic and all its messages. This cannot be undone.</p>
        {loss}
      </Action>
      <Action
        {...removal}
        label="Empty"
        submit={(_, topicId) => call('emptyTopic', { topic: name, topicId })}
      >
        <p>Deletes all messages, and keeps the topic. This cannot be undone.</p>
        {loss}
      </Action>
      <Action
        label="Add partitions"
        isAllowed={may(topic, 'alter')}
        target={topic.id}
        submit={(values, topicId) =>
          call('addPartitions', { name, topicId, count: Number(values('count')) })
        }
      >
        <Field
          name="count"
          label="New total"
          type="number"
          value={topic.partitionCount + 1}
          required
          hint="Partitions cannot be removed, and keys will map to other partitions than before. A Streams application with state stops until it is adapted."
        />
      </Action>
      {may(topic, 'write') && <Produce topic={name} topicId={topic.id} />}
    </>
  );
}

function Partitions({ name, topic }: TopicProps) {
  const session = useSession();
  const mayMove = !session.isReadOnly && may(session, 'alter');
  const move: Column<(typeof topic.partitions.rows)[number]> = [
    'Actions',
    undefined,
    (row) => <MovePartition {...row} topicId={topic.id} />,
    'actions',
  ];
  return (
    <Table
      of="partitions"
      {...topic.partitions}
      keyOf={({ partition }) => String(partition)}
      columns={[
        [
          'Partition',
          'partition',
          ({ partition }) => (
            <a class="name" href={link(['topics', name], { partition })}>
              {partition}
            </a>
          ),
        ],
        [
          'Leader',
          'leader',
          ({ leader }) =>
            leader < 0 ? <Badge text="Offline" /> : <LinkTo section="cluster" name={leader} />,
        ],
        ['Replicas', 'replicas', (row) => row.replicas.join(', ')],
        ['In sync', 'inSyncReplicas', (row) => row.inSyncReplicas.join(', ')],
        ['First offset', '-start', (row) => count(row.start), 'number'],
        ['End offset', '-end', (row) => count(row.end), 'number'],
        [topic.remote ? 'Local size' : 'Size', '-bytes', (row) => bytes(row.bytes), 'number'],
        ...(mayMove ? [move] : []),
      ]}
    />
  );
}

function sizesOf({ remote, ...topic }: Output<'topic'>) {
  const local = <Sum of={topic.bytes} isPartial={topic.isSizePartial} format={bytes} />;
  if (remote === undefined) return { Size: local };
  return {
    'Local size': local,
    'Remote size': <Sum of={remote.bytes} isPartial={remote.isPartial} format={bytes} />,
  };
}
