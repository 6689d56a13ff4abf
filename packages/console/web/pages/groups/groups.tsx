/** The lists of groups, Streams applications and open transactions. */
import { Lag, Loaded, waitText } from '../../components/facts.tsx';
import { count, duration, rate } from '../../components/format.ts';
import { Action } from '../../components/forms.tsx';
import { Badge, Heading, LinkTo, Tabs } from '../../components/layout.tsx';
import { Filter, Table } from '../../components/table.tsx';
import { call } from '../../state/api.ts';
import { usePreparedSort, useQuery } from '../../state/hooks.ts';
import { paging } from '../../state/location.ts';
import { Problem } from '../overview/health.tsx';

export function Groups() {
  return (
    <>
      <Heading
        title="Groups"
        about="Consumers that share the work of reading topics. Lag is what they have yet to read."
      />
      <Tabs
        of={{
          Groups: (
            <GroupList
              of="groups"
              hint="A group appears when a consumer with a `group.id` starts."
            />
          ),
          Transactions: <Transactions />,
        }}
      />
    </>
  );
}

export function StreamsApplications() {
  return (
    <>
      <Heading title="Streams" about="Applications that process topics, with their topologies." />
      <GroupList
        of="applications"
        type="streams"
        hint="Start one with `odradek streams run FILE`. Java applications appear with `group.protocol=streams`."
      />
    </>
  );
}

function GroupList({ type, ...table }: { of: string; hint: string; type?: string }) {
  const answer = useQuery('groups', { ...paging(), type });
  usePreparedSort('prepareGroupSort', answer);
  return (
    <>
      <Filter label={`Filter ${table.of}`} />
      <Loaded answer={answer}>
        {(page) => (
          <Table
            {...table}
            {...page}
            columns={[
              ['Group', 'id', ({ id }) => <LinkTo section="groups" name={id} />, 'label'],
              ['State', 'state', ({ state }) => <Badge text={state} />],
              ['Lag', '-lag', (row) => <Lag {...row} />, 'number'],
              ['Behind by', '-waitMs', waitText, 'number'],
              ['Messages/s', '-rate', (row) => rate(row.rate), 'number'],
              ['Members', '-memberCount', (row) => count(row.memberCount), 'number'],
              ['Type', 'type', (row) => row.type],
              ['Topics', 'topics', ({ topics }) => someOf(topics), 'label'],
            ]}
          />
        )}
      </Loaded>
    </>
  );
}

function Transactions() {
  const hanging = useQuery('health', {}, 10_000).value?.findings.find(
    ({ problem }) => problem === 'TransactionHangs',
  );
  return (
    <>
      {hanging && <Problem {...hanging} />}
      <Filter label="Filter transactions" />
      <Loaded answer={useQuery('transactions', paging())}>
        {(page) => (
          <Table
            of="open transactions"
            {...page}
            keyOf={(row) => row.transactionalId}
            hint="An open transaction holds back consumers that only read committed messages."
            columns={[
              [
                'Transactional id',
                'transactionalId',
                (row) => <strong>{row.transactionalId}</strong>,
              ],
              [
                'State',
                'state',
                (row) => <Badge text={(row.openMs ?? 0) > row.timeoutMs ? 'Overdue' : row.state} />,
              ],
              [
                'Open for',
                '-openMs',
                ({ openMs }) => openMs !== undefined && duration(openMs),
                'number',
              ],
              ['Timeout', '-timeoutMs', (row) => duration(row.timeoutMs), 'number'],
              [
                'Partitions',
                'partitions',
                (row) => someOf(row.partitions.map((each) => `${each.topic}-${each.partition}`)),
              ],
              [
                'Actions',
                undefined,
                ({ transactionalId: id, startMs }) => (
                  <Action
                    label="Abort"
                    title={`Abort ${id}`}
                    tone="danger"
                    target={startMs}
                    submit={(_, seenMs) => call('abortTransaction', { id, startMs: seenMs })}
                  >
                    <p>
                      Discards the transaction's messages, and fences its producer, which has to be
                      restarted.
                    </p>
                  </Action>
                ),
                'actions',
              ],
            ]}
          />
        )}
      </Loaded>
    </>
  );
}

function someOf(names: readonly string[]): string {
  return names.slice(0, 3).join(', ') + (names.length > 3 ? ` and ${names.length - 3} more` : '');
}
