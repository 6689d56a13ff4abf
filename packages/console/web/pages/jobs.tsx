/** Job queues, and the failed jobs of one. */
import { useState } from 'preact/hooks';
import { Loaded, Unknown } from '../components/facts.tsx';
import { count, indented, time } from '../components/format.ts';
import { Action, Dialog } from '../components/forms.tsx';
import { Code, Figures, Heading, LinkTo } from '../components/layout.tsx';
import { Filter, Table } from '../components/table.tsx';
import { call, type Output } from '../state/api.ts';
import { useQuery } from '../state/hooks.ts';
import { paging } from '../state/location.ts';

type FailedJob = Output<'failedJobs'>['jobs']['rows'][number];
type Row = Output<'queues'>['rows'][number];

/** Each refresh reads the topic of the failed jobs. */
const REFRESH_MS = 10_000;
const MESSAGE_LENGTH_MAX = 120;

const jobsText = (number: number): string => `${count(number)} ${number === 1 ? 'job' : 'jobs'}`;
const figure = (field: 'unfinished' | 'failed' | 'workers') => (row: Row) =>
  'unknownBecause' in row ? <Unknown reason={row.unknownBecause} /> : count(row[field]);

export function Queues() {
  return (
    <>
      <Heading
        title="Jobs"
        about="Unfinished jobs are due or running. Delayed ones are not counted."
      />
      <Filter label="Filter queues" />
      <Loaded answer={useQuery('queues', paging(), REFRESH_MS)}>
        {(queues) => (
          <Table
            of="queues"
            hint="A `Queue` of `@odradek/client/jobs` appears here with its first job or worker."
            {...queues}
            columns={[
              ['Queue', 'queue', ({ queue }) => <LinkTo section="jobs" name={queue} />],
              ['Unfinished', undefined, figure('unfinished'), 'number'],
              ['Failed', undefined, figure('failed'), 'number'],
              ['Workers', undefined, figure('workers'), 'number'],
            ]}
          />
        )}
      </Loaded>
    </>
  );
}

export function QueuePage({ name: queue }: { name: string }) {
  const answer = useQuery('failedJobs', { queue, page: paging().page }, REFRESH_MS);
  const [opened, setOpened] = useState<FailedJob>();
  const hasFailed = (answer.value?.counts.failed ?? 0) > 0;
  const actions = (job: FailedJob) => (
    <Actions queue={queue} job={job} onOpen={() => setOpened(job)} />
  );
  return (
    <>
      <Heading title={queue} section="Jobs">
        <Action label="Retry all" isAllowed={hasFailed} submit={() => retry(queue, 'all')}>
          <p>All failed jobs are added to the queue again, with all their attempts.</p>
        </Action>
        <Action
          label="Remove all"
          tone="danger"
          confirm={queue}
          isAllowed={hasFailed}
          submit={() => remove(queue, 'all')}
        >
          <p>The failed jobs cannot be retried afterwards.</p>
        </Action>
      </Heading>
      <Loaded answer={answer}>
        {({ counts, topic, jobs }) => (
          <>
            <Figures
              of={{
                Unfinished: count(counts.unfinished),
                Failed: count(counts.failed),
                Workers: count(counts.workers),
                Topic: <LinkTo section="topics" name={topic} />,
              }}
            />
            <Table
              of="failed jobs"
              {...jobs}
              keyOf={({ reference }) => reference}
              columns={[
                ['Job', undefined, ({ id }) => id],
                ['Failed', undefined, ({ failedMs }) => time(failedMs)],
                ['Attempt', undefined, ({ attempt }) => attempt, 'number'],
                ['Reason', undefined, ({ reason }) => reason],
                [
                  'Error',
                  undefined,
                  ({ error }) => error.message.slice(0, MESSAGE_LENGTH_MAX),
                  'wide',
                ],
                ['Actions', undefined, actions, 'actions'],
              ]}
            />
          </>
        )}
      </Loaded>
      {opened && <Details job={opened} onClose={() => setOpened(undefined)} />}
    </>
  );
}

function Actions({ queue, job, onOpen }: { queue: string; job: FailedJob; onOpen: () => void }) {
  return (
    <>
      <button type="button" aria-label={`Details of ${job.id}`} onClick={onOpen}>
        Details
      </button>
      <Action label="Retry" title={`Retry ${job.id}`} submit={() => retry(queue, [job.reference])}>
        <p>The job is added to the queue again, with all its attempts.</p>
      </Action>
      <Action
        label="Remove"
        title={`Remove ${job.id}`}
        tone="danger"
        submit={() => remove(queue, [job.reference])}
      >
        <p>The job cannot be retried afterwards.</p>
      </Action>
    </>
  );
}

function Details({ job, onClose }: { job: FailedJob; onClose: () => void }) {
  const { id, text, headers, error } = job;
  const lines = Object.entries(headers).map(([key, value]) => `${key}: ${value}`);
  return (
    <Dialog title={`Job ${id}`} onClose={onClose} isDrawer>
      <h3>Error</h3>
      <Code text={error.stack || `${error.name}: ${error.message}`} />
      <h3>Data</h3>
      <Code text={indented(text)} />
      <h3>Headers</h3>
      {lines.length === 0 ? <p class="muted">None</p> : <Code text={lines.join('\n')} />}
    </Dialog>
  );
}

async function retry(queue: string, references: string[] | 'all'): Promise<string> {
  return `Added ${jobsText(await call('retryJobs', { queue, references }))} again`;
}

async function remove(queue: string, references: string[] | 'all'): Promise<string> {
  return `Removed ${jobsText(await call('removeJobs', { queue, references }))}`;
}
