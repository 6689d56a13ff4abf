/** Creates the audit log from the settings, with its file and topic. */
import { type Disk, DiskError, type World } from '@odradek/world';
import type { BrokerValues } from '../config/broker-values.ts';
import { ConfigError } from '../config/config-error.ts';
import type { NodeConfig } from '../config/node-config.ts';
import type { Metadata } from '../metadata/metadata.ts';
import type { Peers } from '../peers/peers.ts';
import type { ReplicaSet } from '../replicas/replica-set.ts';
import type { Security } from '../security/security.ts';
import { Audit } from './audit.ts';
import { AuditFile } from './audit-file.ts';
import { AuditQueue } from './audit-queue.ts';
import { type AuditedApis, auditRules } from './audit-rules.ts';
import { AuditTopic } from './audit-topic.ts';

interface ConfiguredAuditParts {
  readonly config: NodeConfig;
  readonly apis: AuditedApis;
  readonly metadata: Metadata;
  readonly peers: Peers;
  readonly replicas: ReplicaSet;
  readonly security: Security;
}

/**
 * Opens the audit log file, so that the node does not start without it. Returns `undefined` if none is
 * configured. Throws `ConfigError`, also for other invalid settings of the audit log.
 */
export function openAuditFile(
  disk: Disk,
  config: BrokerValues,
  apis: AuditedApis,
): AuditFile | undefined {
  auditRules(config, apis);
  const path = config.get('audit.log.file');
  if (path === '') return undefined;
  const bytesMax = config.get('audit.log.file.max.bytes');
  const file = new AuditFile(disk, {
    path,
    bytesMax,
    countMax: config.get('audit.log.file.max.count'),
  });
  try {
    file.open();
  } catch (error) {
    if (!(error instanceof DiskError)) throw error;
    throw new ConfigError(`audit.log.file cannot be written: ${error.message}`);
  }
  return file;
}

/** Returns `undefined` if neither a file nor a topic is configured. */
export function configuredAudit(
  world: World,
  file: AuditFile | undefined,
  parts: ConfiguredAuditParts,
): Audit | undefined {
  const { apis, config, metadata, security } = parts;
  const hasTopic = config.static.get('audit.log.topic.enable');
  if (file === undefined && !hasTopic) return undefined;
  const rules = auditRules(config.static, apis);
  const audit = new Audit({
    clock: world.clock,
    nodeId: config.nodeId,
    rules,
    cluster: {
      get state() {
        return metadata.state;
      },
      tokenIdOf: (hmac) => security.credentials.tokenIdOf(hmac),
    },
  });
  const options = {
    bytesMax: config.static.get('audit.log.queue.max.bytes'),
    missing: (count: number, sinceMs: number) => audit.missing(count, sinceMs),
  };
  if (file !== undefined) audit.addQueue(new AuditQueue(world, file, options));
  if (hasTopic) {
    const topic = new AuditTopic(parts);
    audit.addQueue(new AuditQueue(world, topic, options));
  }
  security.onAuthentication = (connection, result) => audit.authenticated(connection, result);
  return audit;
}
