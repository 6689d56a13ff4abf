/** The Iceberg tables of a topic: how fresh each is, and whether retention is about to overtake it. */
import { Loaded, Unknown } from '../../components/facts.tsx';
import { count, duration } from '../../components/format.ts';
import { Badge, Card, Figures, LinkTo } from '../../components/layout.tsx';
import type { Output } from '../../state/api.ts';
import { useQuery } from '../../state/hooks.ts';

type Table = Output<'topicTables'>[number];

const states = {
  current: ['Current', 'good'],
  'catching-up': ['Catching up', 'warning'],
  stalled: ['Stalled', 'bad'],
} as const;

/** Most topics have none, and then nothing is shown. */
export function TopicTables({ topic }: { topic: string }) {
  const answer = useQuery('topicTables', { topic }, 10_000);
  if (answer.value === undefined)
    return answer.error === undefined ? null : (
      <p class="muted">
        Iceberg tables: <Unknown reason={answer.error} />
      </p>
    );
  if (answer.value.length === 0) return null;
  return (
    <Loaded answer={answer}>
      {(tables) => tables.map((table) => <TableCard key={table.group} {...table} />)}
    </Loaded>
  );
}

function TableCard(props: Table) {
  const { table, group, connector, connectorState, condition, intervalMs, isLeftOver } = props;
  if (isLeftOver)
    return (
      <p class="notice">
        The workers have no connector {connector} for the Iceberg table {table}. If it was deleted,
        delete its group <LinkTo section="groups" name={group} /> too.
      </p>
    );
  const offline = <Unknown reason="A partition has no leader that knows its end." />;
  const { lagMs } = condition ?? {};
  const neverComplete = <Unknown reason="The table has not caught up yet." />;
  return (
    <Card title={`Iceberg table ${table}`}>
      {condition?.isRetentionNear && (
        <p class="notice bad" role="alert">
          Retention will soon delete messages that the table lacks, or has done so. Raise it until
          the table has caught up.
        </p>
      )}
      <Figures
        of={{
          State: condition ? (
            <State state={condition.state} isCreated={props.isCreated} />
          ) : (
            offline
          ),
          Lag: condition ? count(condition.lagRecords) : offline,
          'Behind by': lagMs !== undefined ? duration(lagMs) : condition ? neverComplete : offline,
          'Commit interval': duration(intervalMs),
          ...(connector !== undefined && {
            Connector: <Badge text={connectorState ?? 'Unknown'} />,
          }),
        }}
      />
      {connector !== undefined && (
        <p class="muted">
          Written by <LinkTo section="connect" name={connector} />
        </p>
      )}
    </Card>
  );
}

function State({ state, isCreated }: { state: keyof typeof states; isCreated: boolean }) {
  if (state === 'current' && !isCreated) return <span class="badge">Not created yet</span>;
  const [text, tone] = states[state];
  return <span class={`badge ${tone}`}>{text}</span>;
}
