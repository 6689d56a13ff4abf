/** The lists of groups, Streams applications and open transactions. */
import { count, duration } from '../../components/format.ts';
import { Action } from '../../components/forms.tsx';
import { Badge, Heading, LinkTo, Loaded, Tabs } from '../../components/layout.tsx';
import { Filter, Table } from '../../components/table.tsx';
import { call } from '../../state/api.ts';
import { useQuery } from '../../state/hooks.ts';
import { paging } from '../../state/location.ts';
import { track } from '../../state/series.ts';
import { Problem } from '../overview.tsx';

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
  // So that the chart of a group has a history when it is opened.
  for (const { id, lag } of answer.value?.rows ?? []) track(`lag/${id}`, answer.atMs, lag);
  return (
    <>
      <Filter label={`Filter ${table.of}`} />
      <Loaded answer={answer}>
        {(page) => (
          <Table
            {...table}
            {...page}
            columns={[
              ['Group', ({ id }) => <LinkTo section="groups" name={id} />],
              ['State', ({ state }) => <Badge text={state} />],
              ['Lag', ({ lag }) => count(lag), 'number'],
              ['Members', (row) => count(row.memberCount), 'number'],
              ['Type', (row) => row.type],
              ['Topics', ({ topics }) => someOf(topics)],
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
              ['Transactional id', (row) => <strong>{row.transactionalId}</strong>],
              [
                'State',
                (row) => (
                  <Badge
                    text={
                      row.startMs >= 0 && Date.now() > row.startMs + row.timeoutMs
                        ? 'Overdue'
                        : row.state
                    }
                  />
                ),
              ],
              [
                'Open for',
                (row) => row.startMs >= 0 && duration(Date.now() - row.startMs),
                'number',
              ],
              ['Timeout', (row) => duration(row.timeoutMs), 'number'],
              [
                'Partitions',
                (row) => someOf(row.partitions.map((each) => `${each.topic}-${each.partition}`)),
              ],
              [
                'Actions',
                ({ transactionalId: id }) => (
                  <Action
                    label="Abort"
                    title={`Abort ${id}`}
                    tone="danger"
                    submit={() => call('abortTransaction', { id })}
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
