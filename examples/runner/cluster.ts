/** The cluster of an example: nodes of its own in a temporary directory, or the user's. */
import { randomBytes } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { findPackageJSON } from 'node:module';
import { dirname, join } from 'node:path';
import type { Ports } from './ports.ts';
import { Program } from './program.ts';

export interface Cluster {
  /** Whether its nodes were started for this run. */
  readonly isOwn: boolean;
  readonly bootstrapServers: string;
  readonly consoleUrl: string;
  readonly registryUrl: string;
  readonly connectUrl: string;
  /** Where users log in with SCRAM, and ACLs apply. Only an example's own nodes have it. */
  readonly loginServers: string | undefined;
  /** The first one has the console. */
  readonly programs: readonly Program[];
}

export interface Place {
  readonly directory: string;
  readonly ports: Ports;
  readonly onFailure: (error: Error) => void;
}

const HOST = '127.0.0.1';

export async function startNodes(
  place: Place,
  { count, hasLogins }: { readonly count: number; readonly hasLogins: boolean },
): Promise<Cluster> {
  const address = async (): Promise<string> => `${HOST}:${await place.ports.take()}`;
  const nodes = [];
  for (let id = 1; id <= count; id++)
    nodes.push({ id, open: await address(), quorum: await address(), login: await address() });
  const consoleUrl = `http://${await address()}`;
  const registryUrl = `http://${await address()}`;
  const connectUrl = `http://${await address()}`;
  const voters = nodes.map(({ id, quorum }) => `${id}@${quorum}`).join();
  const env = { CLUSTER_ID: Buffer.from([1, ...randomBytes(15)]).toString('base64url') };
  const programs = nodes.map(({ id, open, quorum, login }) => {
    const settings = {
      'node.id': id,
      'process.roles': 'broker,controller',
      'log.dirs': `node-${id}`,
      'remote.log.storage.url': 'tier',
      'remote.log.manager.task.interval.ms': 1000,
      listeners: `PLAINTEXT://${open},CONTROLLER://${quorum}${hasLogins ? `,SASL_PLAINTEXT://${login}` : ''}`,
      'listener.security.protocol.map':
        'PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,SASL_PLAINTEXT:SASL_PLAINTEXT',
      'controller.listener.names': 'CONTROLLER',
      'controller.quorum.voters': voters,
      'default.replication.factor': count,
      'min.insync.replicas': Math.ceil(count / 2),
      ...withoutDelays,
      ...(hasLogins && logins),
      ...(id === 1 && {
        'console.listener': consoleUrl,
        'schema.registry.listener': registryUrl,
        'connect.listener': connectUrl,
      }),
    };
    const file = `node-${id}.properties`;
    const lines = Object.entries(settings).map(([name, value]) => `${name}=${value}\n`);
    writeFileSync(join(place.directory, file), lines.join(''));
    return new Program({
      ...place,
      name: `node ${id}`,
      command: odradekCommand('start', file),
      env,
    });
  });
  const bootstrapServers = nodes.map(({ open }) => open).join();
  const loginServers = hasLogins ? nodes.map(({ login }) => login).join() : undefined;
  return {
    isOwn: true,
    bootstrapServers,
    consoleUrl,
    registryUrl,
    connectUrl,
    loginServers,
    programs,
  };
}

/** Starts only a console for it. */
export async function useCluster(
  place: Place,
  bootstrapServers: string,
  given: { readonly registry: string | undefined; readonly connect: string | undefined },
): Promise<Cluster> {
  const host = bootstrapServers.replace(/:\d+(,.*)?$/, '');
  const { registry = `http://${host}:8081`, connect = `http://${host}:8083` } = given;
  const consoleUrl = `http://${HOST}:${await place.ports.take()}`;
  const command = odradekCommand(
    'console',
    `--bootstrap-server=${bootstrapServers}`,
    `--listener=${consoleUrl}`,
    `--registry=${registry}`,
    `--connect=${connect}`,
  );
  return {
    isOwn: false,
    bootstrapServers,
    consoleUrl,
    registryUrl: registry,
    connectUrl: connect,
    loginServers: undefined,
    programs: [new Program({ ...place, name: 'the console', command, env: {} })],
  };
}

/** A new group would wait for more members. */
const withoutDelays = {
  'group.initial.rebalance.delay.ms': 0,
  'group.streams.initial.rebalance.delay.ms': 0,
};

/** The port without a login stays open to all, for the runner, the console and the registry. */
const logins = {
  'sasl.enabled.mechanisms': 'SCRAM-SHA-256',
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users': 'User:ANONYMOUS',
  'audit.log.topic.enable': true,
  'http.security.listener.name': 'PLAINTEXT',
};

export function odradekCommand(...args: string[]): [string, ...string[]] {
  const file = findPackageJSON('odradek', import.meta.url) ?? '';
  const { bin } = JSON.parse(readFileSync(file, 'utf8'));
  return [process.execPath, join(dirname(file), bin.odradek), ...args];
}
