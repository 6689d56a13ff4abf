/** Moves partitions: one, those of a broker, or those that balance the cluster. */
import { Loaded } from '../../components/facts.tsx';
import { bytes, count } from '../../components/format.ts';
import { Action, Field, type Values } from '../../components/forms.tsx';
import { Badge, Card, LinkTo, Prose } from '../../components/layout.tsx';
import { Table } from '../../components/table.tsx';
import { withoutUnit } from '../../components/units.ts';
import { call, type Input, type Output } from '../../state/api.ts';
import { may, useQuery, useSession } from '../../state/hooks.ts';
import { link, paging } from '../../state/location.ts';

type Goal = Input<'startMoves'>['goal'];
type JobProgress = NonNullable<Output<'moves'>['job']>;

export function Moves() {
  return (
    <Loaded answer={useQuery('moves', paging(), 1000)}>
      {({ job, ...page }) => (
        <>
          {job && <Job {...job} />}
          <Table
            of="moving partitions"
            {...page}
            hint="Move a partition on its topic's page, or drain a broker on the broker's page."
            columns={[
              ['Topic', 'topic', ({ topic }) => <LinkTo section="topics" name={topic} />],
              ['Partition', 'partition', (row) => row.partition, 'number'],
              ['Replicas', 'before', (row) => `${row.before.join(', ')} → ${row.after.join(', ')}`],
              ['Size', '-bytes', (row) => bytes(row.bytes), 'number'],
              [
                'Copied',
                '-share',
                ({ share }) =>
                  share === undefined ? (
                    '–'
                  ) : (
                    <>
                      <progress aria-label="Copied" value={share} /> {Math.floor(100 * share)}%
                    </>
                  ),
              ],
            ]}
          />
        </>
      )}
    </Loaded>
  );
}

function Job({ goal, state, moveCount, movedCount, notes }: JobProgress) {
  const mayAlter = may(useSession(), 'alter');
  return (
    <Card title={titleOf(goal)}>
      <div class="row">
        <Badge text={state} />
        <progress class="grow" aria-label="Moved" value={movedCount} max={Math.max(1, moveCount)} />
        <span role="status">
          {count(movedCount)} of {count(moveCount)} partitions moved
        </span>
        <Action
          label="Stop"
          title="Stop moving"
          tone="danger"
          isAllowed={mayAlter && state === 'Running'}
          submit={() => call('stopMoves', {})}
        >
          <p>
            Cancels the moves that have begun. Partitions that have arrived stay where they are.
          </p>
        </Action>
      </div>
      {notes.map((text) => (
        <p class={`notice ${state === 'Failed' ? 'bad' : 'warning'}`}>
          <Prose text={text} />
        </p>
      ))}
    </Card>
  );
}

export function Balance() {
  return (
    <Loaded answer={useQuery('balance', {}, 10_000)}>
      {({ moves, obstacles, movingCount }) => (
        <>
          <div class="row">
            <p class="muted grow">
              <Prose text="The next moves that would even out the brokers. Odradek balances itself with `auto.replica.rebalance.enable`." />
            </p>
            {moves.length > 0 && <PlannedMoves label="Balance now" goal={{ type: 'balance' }} />}
          </div>
          {movingCount > 0 && (
            <p class="notice">Partitions that are moving now: {count(movingCount)}</p>
          )}
          {obstacles.map((text) => (
            <p class="notice warning">Cannot be balanced: {text}.</p>
          ))}
          <Table
            of="planned moves"
            rows={moves.map((move) => ({
              ...move,
              name: `${move.topic}-${move.partition}`,
              bytes: move.type === 'replica' ? move.bytes : 0,
            }))}
            hint="No move would improve the balance."
            columns={[
              ['Partition', 'name', (row) => row.name],
              ['Replicas', 'before', (row) => `${row.before.join(', ')} → ${row.after.join(', ')}`],
              ['Copies', '-bytes', (row) => bytes(row.bytes), 'number'],
              ['Reason', 'reason', (row) => row.reason, 'wide'],
            ]}
          />
        </>
      )}
    </Loaded>
  );
}

export function PlannedMoves({ label, goal }: { label: string; goal: Goal }) {
  return (
    <Action
      label={label}
      title={titleOf(goal)}
      isAllowed={may(useSession(), 'alter')}
      submit={(values) => start(goal, values)}
    >
      {goal.type === 'drain' && (
        <p>
          Moves all replicas to other brokers. The broker gets no new ones until you allow them
          again. Internal topics lose the replicas for which no broker is left.
        </p>
      )}
      <Preview goal={goal} />
      <SpeedLimit />
    </Action>
  );
}

function Preview({ goal }: { goal: Goal }) {
  return (
    <Loaded answer={useQuery('previewMoves', { goal }, 0)}>
      {(plan) =>
        plan.refusals.length > 0 ? (
          <p class="notice warning">
            <Prose text={plan.refusals.join('\n')} />
          </p>
        ) : (
          <p class="notice">
            Partitions to move: {count(plan.moveCount)}, with {bytes(plan.bytes)} to copy.
          </p>
        )
      }
    </Loaded>
  );
}

export function MovePartition({
  topic,
  topicId,
  partition,
  replicas,
}: {
  topic: string;
  topicId: string | undefined;
  partition: number;
  replicas: readonly number[];
}) {
  const move = async (values: Values, openedId: string | undefined): Promise<string> => {
    if (!/^\d+(\s*,\s*\d+)*$/.test(values('replicas').trim()))
      throw new Error('Brokers must be ids with commas between them, such as 1, 2, 3.');
    return start(
      {
        type: 'partition',
        topic,
        topicId: openedId,
        partition,
        replicas: values('replicas').split(',').map(Number),
      },
      values,
    );
  };
  return (
    <Action
      label="Move"
      title={`Move ${topic}-${partition}`}
      isAllowed={may(useSession(), 'alter')}
      target={topicId}
      submit={move}
    >
      <Field
        name="replicas"
        label="Brokers"
        value={replicas.join(', ')}
        required
        hint="The first one becomes the leader."
      />
      <SpeedLimit />
    </Action>
  );
}

function SpeedLimit() {
  return (
    <Field
      name="limit"
      label="Speed limit"
      value="50 MiB"
      hint="Per second for each broker, and more than producers write to the moving partitions. Empty means no limit."
    />
  );
}

async function start(goal: Goal, values: Values): Promise<string> {
  const limit = withoutUnit('leader.replication.throttled.rate', values('limit').trim());
  if (!/^([1-9]\d*)?$/.test(limit))
    throw new Error('The speed limit must be a size such as 50 MiB, or empty.');
  await call('startMoves', { goal, bytesPerSecond: limit === '' ? undefined : Number(limit) });
  location.assign(link(['cluster'], { tab: 'moves' }));
  return `${titleOf(goal)}: started`;
}

function titleOf(goal: JobProgress['goal']): string {
  switch (goal.type) {
    case 'balance':
      return 'Balance now';
    case 'drain':
      return `Drain broker ${goal.broker}`;
    case 'partition':
      return `Move ${goal.topic}-${goal.partition}`;
  }
}
