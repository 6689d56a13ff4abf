/** Brokers, disks, the quorum and the log. */

import { Loaded } from '../../components/facts.tsx';
import { bytes, count, time } from '../../components/format.ts';
import { Action } from '../../components/forms.tsx';
import { Badge, Empty, Figures, Heading, LinkTo, Tabs } from '../../components/layout.tsx';
import { ReplicaStates } from '../../components/outage.tsx';
import { Settings } from '../../components/settings.tsx';
import { Filter, Table } from '../../components/table.tsx';
import { call } from '../../state/api.ts';
import { may, useQuery, useSession } from '../../state/hooks.ts';
import { link, paging, parameter } from '../../state/location.ts';
import { Links } from './links.tsx';
import { Balance, Moves, PlannedMoves } from './moves.tsx';

export function Cluster() {
  const session = useSession();
  const described = may(session, 'describe') && {
    Disks: <Disks />,
    Quorum: <Quorum />,
    Balance: <Balance />,
    Moves: <Moves />,
    Links: <Links />,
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
      <Heading title={`Broker ${name}`} section="Cluster">
        {may(session, 'alter') && <Draining broker={Number(name)} />}
      </Heading>
      <BrokerFigures broker={Number(name)} />
      <Tabs
        of={{
          Replicas: (
            <ReplicaStates>
              <Replicas broker={Number(name)} />
            </ReplicaStates>
          ),
          Settings: may(session, 'describe_configs') && (
            <Settings type="broker" name={name} mayAlter={may(session, 'alter_configs')} />
          ),
        }}
      />
    </>
  );
}

function Draining({ broker }: { broker: number }) {
  const disks = useQuery('disks', {}).value?.filter((disk) => disk.broker === broker) ?? [];
  return (
    <>
      <Action
        label="Allow replicas"
        isAllowed={disks.some(({ isCordoned }) => isCordoned)}
        submit={() => call('allowReplicas', { broker })}
      >
        <p>Ends the cordon of this broker's disks, so that it gets replicas again.</p>
      </Action>
      <PlannedMoves label="Drain" goal={{ type: 'drain', broker }} />
    </>
  );
}

function BrokerFigures({ broker }: { broker: number }) {
  return (
    <Loaded answer={useQuery('brokers', {})}>
      {(all) => {
        const found = all.find(({ id }) => id === broker);
        if (found === undefined) return <Empty title="The cluster has no such broker" />;
        return (
          <Figures
            of={{
              Leaders: count(found.leaderCount),
              Replicas: count(found.replicaCount),
              Rack: found.rack ?? '–',
              State: <Badge text={found.state} />,
            }}
          />
        );
      }}
    </Loaded>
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
              'id',
              ({ id }) => (
                <a class="name" href={link(['cluster', id])}>
                  Broker {id}
                </a>
              ),
            ],
            ['State', 'state', (row) => <Badge text={row.state} />],
            [
              'Address',
              'host',
              (row) => (row.host === undefined ? '–' : `${row.host}:${row.port}`),
            ],
            ['Rack', 'rack', (row) => row.rack ?? '–'],
            ['Leaders', '-leaderCount', (row) => count(row.leaderCount), 'number'],
            ['Replicas', '-replicaCount', (row) => count(row.replicaCount), 'number'],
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
              ['Topic', 'topic', ({ topic }) => <LinkTo section="topics" name={topic} />],
              ['Partition', 'partition', (row) => row.partition, 'number'],
              ['Role', 'role', (row) => row.role],
              ['State', 'state', (row) => <Badge text={row.state} />],
              ['All replicas', 'replicas', (row) => row.replicas.join(', ')],
            ]}
          />
        )}
      </Loaded>
    </>
  );
}

function Disks() {
  const down = useQuery('brokers', {}).value?.filter(({ state }) => state !== 'Online') ?? [];
  return (
    <>
      {down.map(({ id, state }) => (
        <p class="notice warning">
          The disks of broker {id} are unknown, because it is {state.toLowerCase()}.
        </p>
      ))}
      <DiskTable />
    </>
  );
}

function DiskTable() {
  return (
    <Loaded answer={useQuery('disks', {})}>
      {(disks) => (
        <Table
          of="disks"
          rows={disks.map((disk) => ({
            ...disk,
            state: disk.error ? 'Offline' : disk.isCordoned ? 'Cordoned' : 'Online',
            used: disk.totalBytes > 0 ? 1 - disk.usableBytes / disk.totalBytes : undefined,
          }))}
          columns={[
            ['Broker', 'broker', (row) => <LinkTo section="cluster" name={row.broker} />],
            [
              'Directory',
              'path',
              (row) => (
                <>
                  {row.path}
                  <small>{row.error}</small>
                </>
              ),
              'wide',
            ],
            ['State', 'state', ({ state }) => <Badge text={state} />],
            [
              'Used',
              '-used',
              ({ used }) => used !== undefined && <progress aria-label="Used" value={used} />,
            ],
            ['Logs', '-bytes', (row) => bytes(row.bytes), 'number'],
            ['Free', 'usableBytes', (row) => bytes(row.usableBytes), 'number'],
            ['Total', '-totalBytes', (row) => bytes(row.totalBytes), 'number'],
          ]}
        />
      )}
    </Loaded>
  );
}

function Quorum() {
  return (
    <Loaded answer={useQuery('quorum', {})}>
      {({ leaderId, leaderEpoch, highWatermark, voters, observers, absent }) => (
        <>
          <Figures
            of={{
              Leader: `Node ${leaderId}`,
              Epoch: leaderEpoch,
              'High watermark': count(highWatermark),
              'Voters that may fail': Math.max(
                0,
                Math.floor((voters.length - 1) / 2) - absent.length,
              ),
            }}
          />
          {absent.map((text) => (
            <p class="notice warning">Not following: {text}.</p>
          ))}
          <Table
            of="nodes"
            rows={[...voters, ...observers].map((node) => ({
              ...node,
              role: node.id === leaderId ? 'Leader' : voters.includes(node) ? 'Voter' : 'Observer',
              behind:
                node.logEndOffset < 0 ? undefined : Math.max(0, highWatermark - node.logEndOffset),
            }))}
            columns={[
              ['Node', 'id', ({ id }) => id],
              ['Role', 'role', ({ role }) => <Badge text={role} />],
              ['Records behind', '-behind', (row) => count(row.behind), 'number'],
              [
                'Last caught up',
                'lastCaughtUpMs',
                (row) => (row.lastCaughtUpMs < 0 ? 'never' : time(row.lastCaughtUpMs)),
              ],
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
