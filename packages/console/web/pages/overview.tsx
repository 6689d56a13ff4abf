/** The first page: is all well, and if not, what to do. */
import { useState } from 'preact/hooks';
import { bytes, count } from '../components/format.ts';
import {
  Badge,
  Card,
  Code,
  Failure,
  Figures,
  Heading,
  LinkTo,
  Loaded,
  Prose,
} from '../components/layout.tsx';
import { Table } from '../components/table.tsx';
import { call, type Output } from '../state/api.ts';
import { useQuery, useSession, useTask } from '../state/hooks.ts';
import { link } from '../state/location.ts';

type Finding = Output<'health'>['findings'][number];

export function Overview() {
  return (
    <>
      <Heading title="Overview" about={`Cluster ${useSession().clusterId}`} />
      <Loaded answer={useQuery('overview', {})}>
        {(cluster) => (
          <>
            <Figures
              of={{
                Brokers: <a href={link(['cluster'])}>{cluster.addresses.length}</a>,
                Topics: <a href={link(['topics'])}>{count(cluster.topicCount)}</a>,
                Partitions: count(cluster.partitionCount),
                Groups: <a href={link(['groups'])}>{count(cluster.groupCount)}</a>,
                Stored: bytes(cluster.bytes),
              }}
            />
            <Health />
            {cluster.largest.length > 0 && <LargestTopics {...cluster} />}
            <div class="columns">
              <Card title="Connect a client">
                <p class="muted">Any Kafka client works with this setting.</p>
                <Code text={`bootstrap.servers=${cluster.addresses.slice(0, 3).join(',')}`} />
              </Card>
              <Card title="New to event streaming?">
                <p class="muted">
                  Send a first message, read it with a consumer group, and see what lag is.
                </p>
                <div class="row">
                  <a class="button primary" href={link(['tour'])}>
                    Take the tour
                  </a>
                </div>
              </Card>
            </div>
          </>
        )}
      </Loaded>
    </>
  );
}

function LargestTopics({ largest, bytes: total }: Output<'overview'>) {
  return (
    <Table
      of="largest topics"
      rows={largest}
      columns={[
        ['Largest topics', ({ name }) => <LinkTo section="topics" name={name} />],
        ['Stored', (row) => bytes(row.bytes), 'number'],
        ['Share', (row) => <progress aria-label="Share" value={row.bytes} max={total} />, 'number'],
      ]}
    />
  );
}

function Health() {
  const [stuck, setStuck] = useState<readonly Finding[]>();
  const { run, isBusy, error } = useTask();
  const watch = async (): Promise<void> => {
    const { findings } = await call('health', { watchesGroups: true });
    setStuck(findings.filter(({ problem }) => problem === 'GroupStuck'));
  };
  return (
    <Loaded answer={useQuery('health', {}, 10_000)}>
      {({ findings, checked, notChecked }) => {
        const all = [...findings, ...(stuck ?? [])];
        const calm =
          notChecked.length === 0
            ? 'All is well'
            : 'No problem found, but not everything was checked';
        return (
          <>
            <section class="card">
              <div class="row">
                <span class={`mark ${all.length === 0 ? 'good' : 'warning'}`} aria-hidden="true">
                  {all.length === 0 ? '✓' : '!'}
                </span>
                <div class="grow" role="status">
                  <h2>
                    {all.length === 0
                      ? calm
                      : `${all.length} ${all.length === 1 ? 'problem needs' : 'problems need'} attention`}
                  </h2>
                  <p class="muted">
                    Checked: {checked.join(', ')}. {stuck?.length === 0 && 'No group was stuck.'}
                  </p>
                </div>
                <button type="button" aria-busy={isBusy} onClick={() => run(watch)}>
                  {isBusy ? 'Watching for 15 s…' : 'Look for stuck groups'}
                </button>
              </div>
              {notChecked.map(({ check, reason }) => (
                <small>
                  Not checked: {check}. {reason}
                </small>
              ))}
              <Failure error={error} />
            </section>
            {all.map((finding) => (
              <Problem key={finding.problem} {...finding} />
            ))}
          </>
        );
      }}
    </Loaded>
  );
}

export function Problem({ problem, severity, meaning, steps, affected, affectedCount }: Finding) {
  const more =
    affectedCount > affected.length ? [`and ${count(affectedCount - affected.length)} more`] : [];
  return (
    <Card title={problem.replaceAll(/\B[A-Z]/g, (letter) => ` ${letter.toLowerCase()}`)}>
      <p>
        <Badge text={severity} /> <Prose text={meaning} />
      </p>
      <Code text={[...affected, ...more].join('\n')} />
      <h3>What to do</h3>
      <ol>
        {steps.map((step) => (
          <li>
            <Prose text={step} />
          </li>
        ))}
      </ol>
    </Card>
  );
}
