/** The list of topics, and the form for a new one. */
import { useState } from 'preact/hooks';
import { Loaded, Sum } from '../../components/facts.tsx';
import { bytes, count, pairsOf, rate } from '../../components/format.ts';
import { Action, Field, numberIn, type Values } from '../../components/forms.tsx';
import { Badge, Heading, LinkTo } from '../../components/layout.tsx';
import { Filter, Table } from '../../components/table.tsx';
import { withoutUnit, withUnit } from '../../components/units.ts';
import { call, type Output } from '../../state/api.ts';
import { usePreparedSort, useQuery } from '../../state/hooks.ts';
import { link, paging, parameter, setParameters } from '../../state/location.ts';

const DEFAULT = "The cluster's default";
const policies = {
  '': DEFAULT,
  delete: 'Delete old messages',
  compact: 'Compact: keep the latest message of each key',
  'compact,delete': 'Compact, and delete old messages',
};

export function Topics() {
  const includesInternal = parameter('internal') !== '';
  const answer = useQuery('topics', { ...paging(), includesInternal });
  usePreparedSort('prepareTopicSort', answer);
  return (
    <>
      <Heading title="Topics" about="Named logs of messages, divided into partitions.">
        <Action label="Create topic" tone="primary" submit={create}>
          <NewTopic />
        </Action>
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
              ['Topic', 'name', ({ name }) => <LinkTo section="topics" name={name} />, 'label'],
              ['Status', '-severity', ({ status }) => <Badge text={status} />],
              ['Messages', '-messageCount', (row) => <MessageCount {...row} />, 'number'],
              ['Messages/s', '-rate', (row) => rate(row.rate), 'number'],
              ['Size', '-bytes', (row) => <Size {...row} />, 'number'],
              ['Retention', '-retentionMs', (row) => <Retention {...row} />],
              ['Partitions', '-partitionCount', (row) => count(row.partitionCount), 'number'],
              ['Replicas', '-replicationFactor', (row) => row.replicationFactor, 'number'],
            ]}
          />
        )}
      </Loaded>
    </>
  );
}

type Row = Output<'topics'>['rows'][number];

export function MessageCount({ messageCount, isCountPartial, isCompacted }: Row) {
  if (!isCompacted || isCountPartial || !messageCount)
    return <Sum of={messageCount} isPartial={isCountPartial} />;
  return (
    <span title="The range of offsets. Compaction may have removed many of them.">
      ≤ {count(messageCount)}
    </span>
  );
}

export function Retention({ retentionMs, retentionBytes, isCompacted }: Row) {
  if (retentionMs === undefined) return <>–</>;
  const limits = [
    withUnit('retention.ms', String(retentionMs)) ?? '0 ms',
    withUnit('retention.bytes', String(retentionBytes)) ?? '0 B',
  ].filter((text) => text !== 'no limit');
  return (
    <>
      {limits.join(' or ') || (isCompacted ? '' : 'Forever')}{' '}
      {isCompacted && <Badge text="Compacted" />}
    </>
  );
}

function NewTopic() {
  const [policy, setPolicy] = useState('');
  return (
    <>
      <Field name="name" label="Name" required />
      <div class="columns">
        <Field
          name="partitions"
          label="Partitions"
          type="number"
          placeholder={DEFAULT}
          hint="This many consumers of a group can read in parallel."
        />
        <Field
          name="replicas"
          label="Replicas"
          type="number"
          placeholder={DEFAULT}
          hint="This many brokers keep a copy."
        />
      </div>
      <Field name="cleanup.policy" label="Cleanup" choices={policies} onChange={setPolicy} />
      {policy !== 'compact' && (
        <div class="columns">
          <Field
            name="retention.ms"
            label="Retention time"
            placeholder={DEFAULT}
            hint="Such as `7 days` or `12 h`; `-1` keeps messages forever."
          />
          <Field
            name="retention.bytes"
            label="Retention size"
            placeholder={DEFAULT}
            hint="For each partition, such as `10 GiB`."
          />
        </div>
      )}
      <Field
        name="configs"
        label="Further settings"
        type="lines"
        placeholder="min.insync.replicas=2"
        hint="One name=value on each line."
      />
    </>
  );
}

async function create(values: Values): Promise<void> {
  const name = values('name').trim();
  const chosen = ['cleanup.policy', 'retention.ms', 'retention.bytes']
    .map((setting) => [setting, values(setting).trim()] as const)
    .filter(([, text]) => text !== '');
  await call('createTopic', {
    name,
    partitions: numberIn(values('partitions')),
    replicationFactor: numberIn(values('replicas')),
    configs: Object.fromEntries(
      [...chosen, ...pairsOf(values('configs'))].map(([setting, text]) => [
        setting,
        withoutUnit(setting, text),
      ]),
    ),
  });
  location.assign(link(['topics', name]));
}

function Size({ remote, ...topic }: Output<'topics'>['rows'][number]) {
  return (
    <>
      <Sum of={topic.bytes} isPartial={topic.isSizePartial} format={bytes} />
      {remote && (
        <small>
          remote: <Sum of={remote.bytes} isPartial={remote.isPartial} format={bytes} />
        </small>
      )}
    </>
  );
}
