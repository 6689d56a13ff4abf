/** The list of topics, and one topic. */
import { Chart } from '../components/chart.tsx';
import { bytes, count, pairsOf } from '../components/format.ts';
import { Action, Field, numberIn, type Values } from '../components/forms.tsx';
import { Badge, Empty, Figures, Heading, LinkTo, Loaded, Tabs } from '../components/layout.tsx';
import { Settings } from '../components/settings.tsx';
import { Filter, Table } from '../components/table.tsx';
import { call, type Output } from '../state/api.ts';
import { may, useQuery } from '../state/hooks.ts';
import { link, paging, parameter, setParameters } from '../state/location.ts';
import { ratesOf, track, trendOf } from '../state/series.ts';
import { Messages } from './messages/messages.tsx';
import { Produce } from './messages/produce.tsx';

interface TopicProps {
  readonly name: string;
  readonly topic: Output<'topic'>;
}

export function Topics() {
  const includesInternal = parameter('internal') !== '';
  const answer = useQuery('topics', { ...paging(), includesInternal });
  return (
    <>
      <Heading title="Topics" about="Named logs of messages, divided into partitions.">
        <CreateTopic />
      </Heading>
      <div class="row">
        <Filter label="Filter topics" />
        <label class="check">
          <input
            type="checkbox"
            checked={includesInternal}
            onChange={() => setParameters({ internal: includesInternal ? '' : 'yes' })}
          />
          Internal topics
        </label>
      </div>
      <Loaded answer={answer}>
        {(page) => (
          <Table
            of="topics"
            {...page}
            hint="Create one, or take the tour."
            columns={[
              ['Topic', ({ name }) => <LinkTo section="topics" name={name} />],
              ['Status', (row) => <Badge text={statusOf(row)} />],
              ['Messages', (row) => count(row.messageCount), 'number'],
              [
                'Messages/s',
                (row) => count(trendOf(track(`topic/${row.name}`, answer.atMs, row.endSum))),
                'number',
              ],
              ['Size', (row) => bytes(row.bytes), 'number'],
              ['Partitions', (row) => count(row.partitionCount), 'number'],
              ['Replicas', (row) => row.replicationFactor, 'number'],
            ]}
          />
        )}
      </Loaded>
    </>
  );
}

export function Topic({ name }: { name: string }) {
  const answer = useQuery('topic', { topic: name, page: paging().page });
  const ends = track(`topic/${name}`, answer.atMs, answer.value?.endSum);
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
                Messages: count(topic.messageCount),
                'Messages/s': count(trendOf(ends)),
                Size: bytes(topic.bytes),
                Partitions: count(topic.partitionCount),
                Status: <Badge text={statusOf(topic)} />,
              }}
            />
            <Tabs
              of={{
                Messages: may(topic, 'read') ? (
                  <Messages topic={name} mayResend={may(topic, 'write') && !topic.isMasked} />
                ) : (
                  <Empty
                    title="You may not read this topic"
                    text="An administrator can grant `Read` on it."
                  />
                ),
                Partitions: (
                  <>
                    <Chart title="Messages per second" series={ratesOf(ends)} />
                    <Partitions name={name} topic={topic} />
                  </>
                ),
                Settings: may(topic, 'describe_configs') && (
                  <Settings type="topic" name={name} mayAlter={may(topic, 'alter_configs')} />
                ),
              }}
            />
          </>
        )}
      </Loaded>
    </>
  );
}

function CreateTopic() {
  const create = async (values: Values): Promise<void> => {
    const name = values('name').trim();
    await call('createTopic', {
      name,
      partitions: numberIn(values('partitions')),
      replicationFactor: numberIn(values('replicas')),
      configs: Object.fromEntries(pairsOf(values('configs'))),
    });
    location.assign(link(['topics', name]));
  };
  return (
    <Action label="Create topic" tone="primary" submit={create}>
      <Field name="name" label="Name" required />
      <Field
        name="partitions"
        label="Partitions"
        type="number"
        placeholder="The cluster's default"
        hint="This many consumers of a group can read in parallel."
      />
      <Field
        name="replicas"
        label="Replicas"
        type="number"
        placeholder="The cluster's default"
        hint="This many brokers keep a copy."
      />
      <Field
        name="configs"
        label="Settings"
        type="lines"
        placeholder="retention.ms=86400000"
        hint="One name=value on each line."
      />
    </Action>
  );
}

function TopicActions({ name, topic }: TopicProps) {
  const removal = { tone: 'danger', confirm: name, isAllowed: may(topic, 'delete') } as const;
  return (
    <>
      <Action
        {...removal}
        label="Delete"
        submit={() =>
          call('deleteTopic', { topic: name }).then(() => location.assign(link(['topics'])))
        }
      >
        <p>Deletes the topic and all its messages. This cannot be undone.</p>
      </Action>
      <Action {...removal} label="Empty" submit={() => call('emptyTopic', { topic: name })}>
        <p>Deletes all messages, and keeps the topic. This cannot be undone.</p>
      </Action>
      <Action
        label="Add partitions"
        isAllowed={may(topic, 'alter')}
        submit={(values) => call('addPartitions', { name, count: Number(values('count')) })}
      >
        <Field
          name="count"
          label="New total"
          type="number"
          value={topic.partitionCount + 1}
          required
          hint="Partitions cannot be removed, and keys will map to other partitions than before."
        />
      </Action>
      {may(topic, 'write') && <Produce topic={name} />}
    </>
  );
}

function Partitions({ name, topic }: TopicProps) {
  return (
    <Table
      of="partitions"
      {...topic.partitions}
      columns={[
        [
          'Partition',
          ({ partition }) => (
            <a class="name" href={link(['topics', name], { partition })}>
              {partition}
            </a>
          ),
        ],
        [
          'Leader',
          ({ leader }) =>
            leader < 0 ? <Badge text="Offline" /> : <LinkTo section="cluster" name={leader} />,
        ],
        ['Replicas', (row) => row.replicas.join(', ')],
        ['In sync', (row) => row.inSyncReplicas.join(', ')],
        ['First offset', (row) => count(row.start), 'number'],
        ['End offset', (row) => count(row.end), 'number'],
        ['Size', (row) => bytes(row.bytes), 'number'],
      ]}
    />
  );
}

function statusOf(topic: { offlineCount: number; underReplicatedCount: number }): string {
  if (topic.offlineCount > 0) return 'Offline';
  return topic.underReplicatedCount > 0 ? 'Under-replicated' : 'Healthy';
}
