/** Brokers, disks, the quorum, the balancer's plan and the log. */
import { bytes, count, time } from '../components/format.ts';
import {
  Badge,
  Empty,
  Figures,
  Heading,
  LinkTo,
  Loaded,
  Prose,
  Tabs,
} from '../components/layout.tsx';
import { Settings } from '../components/settings.tsx';
import { Filter, Table } from '../components/table.tsx';
import { may, useQuery, useSession } from '../state/hooks.ts';
import { link, paging, parameter } from '../state/location.ts';

export function Cluster() {
  const session = useSession();
  const described = may(session, 'describe') && {
    Disks: <Disks />,
    Quorum: <Quorum />,
    Balance: <Balance />,
  };
  return (
    <>
      <Heading title="Cluster" about="The brokers, and where the data is." />
      <Tabs of={{ Brokers: <Brokers />, ...described, Log: may(session, 'alter') && <Log /> }} />
    </>
  );
}

export function Broker({ name }: { name: string }) {
  const session = useSession();
  return (
    <>
      <Heading title={`Broker ${name}`} section="Cluster" />
      <Tabs
        of={{
          Replicas: <Replicas broker={Number(name)} />,
          Settings: may(session, 'describe_configs') && (
            <Settings type="broker" name={name} mayAlter={may(session, 'alter_configs')} />
          ),
        }}
      />
    </>
  );
}

function Brokers() {
  return (
    <Loaded answer={useQuery('brokers', {})}>
      {(rows) => (
        <Table
          of="brokers"
          rows={rows}
          columns={[
            [
              'Broker',
              ({ id }) => (
                <a class="name" href={link(['cluster', id])}>
                  Broker {id}
                </a>
              ),
            ],
            ['State', (row) => <Badge text={row.isFenced ? 'Fenced' : 'Online'} />],
            ['Address', (row) => `${row.host}:${row.port}`],
            ['Rack', (row) => row.rack ?? '–'],
            ['Leaders', (row) => count(row.leaderCount), 'number'],
            ['Replicas', (row) => count(row.replicaCount), 'number'],
          ]}
        />
      )}
    </Loaded>
  );
}

function Replicas({ broker }: { broker: number }) {
  return (
    <>
      <Filter label="Filter partitions" />
      <Loaded answer={useQuery('replicas', { broker, ...paging() })}>
        {(page) => (
          <Table
            of="replicas"
            {...page}
            columns={[
              ['Topic', ({ topic }) => <LinkTo section="topics" name={topic} />],
              ['Partition', (row) => row.partition, 'number'],
              ['Role', (row) => (row.leader === broker ? 'Leader' : 'Follower')],
              [
                'State',
                (row) => (
                  <Badge text={row.inSyncReplicas.includes(broker) ? 'In sync' : 'Behind'} />
                ),
              ],
              ['All replicas', (row) => row.replicas.join(', ')],
            ]}
          />
        )}
      </Loaded>
    </>
  );
}

function Disks() {
  return (
    <Loaded answer={useQuery('disks', {})}>
      {(rows) => (
        <Table
          of="disks"
          rows={rows}
          columns={[
            ['Broker', (row) => <LinkTo section="cluster" name={row.broker} />],
            [
              'Directory',
              (row) => (
                <>
                  {row.path}
                  <small>{row.error}</small>
                </>
              ),
              'wide',
            ],
            [
              'State',
              (row) =>
                row.error ? (
                  <Badge text="Offline" />
                ) : (
                  <Badge text={row.isCordoned ? 'Cordoned' : 'Online'} />
                ),
            ],
            [
              'Used',
              (row) =>
                row.totalBytes > 0 && (
                  <progress
                    aria-label="Used"
                    max={row.totalBytes}
                    value={row.totalBytes - row.usableBytes}
                  />
                ),
            ],
            ['Logs', (row) => bytes(row.bytes), 'number'],
            ['Free', (row) => bytes(row.usableBytes), 'number'],
            ['Total', (row) => bytes(row.totalBytes), 'number'],
          ]}
        />
      )}
    </Loaded>
  );
}

function Quorum() {
  return (
    <Loaded answer={useQuery('quorum', {})}>
      {({ leaderId, leaderEpoch, highWatermark, voters, observers }) => (
        <>
          <Figures
            of={{
              Leader: `Node ${leaderId}`,
              Epoch: leaderEpoch,
              'High watermark': count(highWatermark),
              'Voters that may fail': Math.floor((voters.length - 1) / 2),
            }}
          />
          <Table
            of="nodes"
            rows={[...voters, ...observers]}
            columns={[
              ['Node', ({ id }) => id],
              [
                'Role',
                (row) =>
                  row.id === leaderId ? (
                    <Badge text="Leader" />
                  ) : (
                    <Badge text={voters.includes(row) ? 'Voter' : 'Observer'} />
                  ),
              ],
              [
                'Records behind',
                (row) => count(Math.max(0, highWatermark - row.logEndOffset)),
                'number',
              ],
              [
                'Last caught up',
                (row) => (row.lastCaughtUpMs < 0 ? 'never' : time(row.lastCaughtUpMs)),
              ],
            ]}
          />
        </>
      )}
    </Loaded>
  );
}

function Balance() {
  return (
    <Loaded answer={useQuery('balance', {}, 10_000)}>
      {({ moves, obstacles, movingCount }) => (
        <>
          <p class="muted">
            <Prose text="The next moves that would even out the brokers. Odradek balances itself with `auto.replica.rebalance.enable`; `odradek cluster balance --execute` does it now." />
          </p>
          {movingCount > 0 && (
            <p class="notice">Partitions that are moving now: {count(movingCount)}</p>
          )}
          {obstacles.map((text) => (
            <p class="notice warning">Cannot be balanced: {text}.</p>
          ))}
          <Table
            of="planned moves"
            rows={moves}
            hint="No move would improve the balance."
            columns={[
              ['Partition', (row) => `${row.topic}-${row.partition}`],
              ['Replicas', (row) => `${row.before.join(', ')} → ${row.after.join(', ')}`],
              ['Copies', (row) => bytes(row.type === 'replica' ? row.bytes : 0), 'number'],
              ['Reason', (row) => row.reason, 'wide'],
            ]}
          />
        </>
      )}
    </Loaded>
  );
}

function Log() {
  const filter = parameter('filter').toLowerCase();
  return (
    <Loaded answer={useQuery('log', {})}>
      {({ lines }) =>
        lines === undefined ? (
          <Empty
            title="This console runs outside the brokers"
            text="The console of a node shows that node's log. Set `console.listener` there."
          />
        ) : (
          <>
            <div class="row">
              <Filter label="Filter lines" />
              <span class="muted">The latest lines of this node, newest first.</span>
            </div>
            <pre tabIndex={0}>
              {lines
                .filter((line) => line.toLowerCase().includes(filter))
                .reverse()
                .map((line) => (
                  <div class={/\] (WARN|ERROR) /.test(line) ? 'warning' : ''}>{line}</div>
                ))}
            </pre>
          </>
        )
      }
    </Loaded>
  );
}
