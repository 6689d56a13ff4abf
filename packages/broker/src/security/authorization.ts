/**
 * The authorizer: super users may do everything, other principals what access control entries allow. If
 * there are no entries for a resource, `allow.everyone.if.no.acl.found` applies.
 *
 * Each connection caches its decisions until an entry changes, because most requests need the same ones.
 * `api/access` handles refusals.
 * Kafka's early start of the authorizer is not needed: listeners open only when the metadata, and with
 * it all entries, is loaded.
 * Spec: KIP-504, KIP-801.
 */
import type { Immutable } from '@odradek/machines';
import {
  aclOperation,
  aclResourceType,
  type ClusterEntryOf,
  type ClusterState,
} from '@odradek/machines/cluster';
import { targetTopicOf } from '@odradek/wire/delays';
import type { Report } from '@odradek/world';
import type { BrokerValues } from '../config/broker-values.ts';
import { ConfigError } from '../config/config-error.ts';
import { type AclEntry, AclIndex, type Asker } from './acl-index.ts';
import { type ServiceGuard, serviceGuard } from './service-resources.ts';

type AclChange = ClusterEntryOf<'accessControlEntryRecord' | 'removeAccessControlEntryRecord'>;

type OperationName = keyof typeof operationCode;
type ResourceTypeName = keyof typeof resourceTypeCode;

export interface Permission {
  readonly operation: OperationName;
  readonly resourceType: ResourceTypeName;
  readonly resourceName: string;
}

const operationCode = {
  Read: aclOperation.READ,
  Write: aclOperation.WRITE,
  Create: aclOperation.CREATE,
  Delete: aclOperation.DELETE,
  Alter: aclOperation.ALTER,
  Describe: aclOperation.DESCRIBE,
  ClusterAction: aclOperation.CLUSTER_ACTION,
  DescribeConfigs: aclOperation.DESCRIBE_CONFIGS,
  AlterConfigs: aclOperation.ALTER_CONFIGS,
  IdempotentWrite: aclOperation.IDEMPOTENT_WRITE,
  CreateTokens: aclOperation.CREATE_TOKENS,
  DescribeTokens: aclOperation.DESCRIBE_TOKENS,
  TwoPhaseCommit: aclOperation.TWO_PHASE_COMMIT,
} as const;

const resourceTypeCode = {
  Topic: aclResourceType.TOPIC,
  Group: aclResourceType.GROUP,
  Cluster: aclResourceType.CLUSTER,
  TransactionalId: aclResourceType.TRANSACTIONAL_ID,
  DelegationToken: aclResourceType.DELEGATION_TOKEN,
  User: aclResourceType.USER,
} as const;

/** The most decisions that a connection caches; then the cache is cleared. */
const REMEMBERED_MAX = 4096;
/** Operations and types are small numbers, so one number can represent both. */
const TYPES_MAX = 8;

/** The last decision, which most connections need again. */
interface LastDecision {
  operation: OperationName | undefined;
  resourceType: ResourceTypeName | undefined;
  resourceName: string;
  isAllowed: boolean;
}

/** The cached decisions of a connection, valid until the entries or the principal change. */
class Decisions {
  readonly version: number;
  readonly principal: string;
  readonly byAction: (Map<string, boolean> | undefined)[] = [];
  count = 0;
  readonly last: LastDecision = {
    operation: undefined,
    resourceType: undefined,
    resourceName: '',
    isAllowed: false,
  };

  constructor(version: number, principal: string) {
    this.version = version;
    this.principal = principal;
  }
}

/** The sender of a request, with the connection that caches its decisions. */
interface AskingConnection extends Asker {
  /** `decisions` is used only by the authorizer: a field is faster than a lookup in a map. */
  readonly connection: { decisions?: object | undefined };
}

export class Authorizer {
  readonly #index = new AclIndex();
  readonly #superUsers: ReadonlySet<string>;
  readonly #allowsWithoutEntry: boolean;
  readonly #services: AuthorizerRules['services'];
  readonly #explained = new Set<string>();
  #version = 0;
  /** The number of decisions for metrics, including cached ones. */
  allowedCount = 0;
  deniedCount = 0;

  constructor(
    { superUsers, allowsWithoutEntry, services }: AuthorizerRules,
    entries: Iterable<AclEntry> = [],
  ) {
    for (const entry of entries) this.#index.add(entry);
    this.#superUsers = superUsers;
    this.#allowsWithoutEntry = allowsWithoutEntry;
    this.#services = services;
  }

  /** The number of entries. */
  get size(): number {
    return this.#index.size;
  }

  listenTo(metadata: {
    readonly state: Immutable<ClusterState>;
    onChange(listener: (changes: { readonly acls: readonly AclChange[] }) => void): () => void;
  }): () => void {
    for (const entry of metadata.state.acls.values()) this.#index.add(entry);
    this.#version++;
    return metadata.onChange(({ acls }) => {
      if (acls.length === 0) return;
      for (const change of acls) {
        if (change.type === 'accessControlEntryRecord') this.#index.add(change);
        else this.#index.remove(change.id);
      }
      this.#version++;
    });
  }

  allows(
    asker: AskingConnection,
    operation: OperationName,
    resourceType: ResourceTypeName,
    resourceName: string,
  ): boolean {
    const isAllowed = this.#decide(asker, operation, resourceType, resourceName);
    if (isAllowed) this.allowedCount++;
    else this.deniedCount++;
    return isAllowed;
  }

  /** Without a connection that caches the decision. */
  allowsOnce(asker: Asker, permission: Permission): boolean {
    if (this.#superUsers.has(asker.principal)) return true;
    // What waits in a staging topic becomes a record of its target, so the rights are the same.
    const target = permission.resourceType === 'Topic' && targetTopicOf(permission.resourceName);
    if (target) return this.allowsOnce(asker, { ...permission, resourceName: target });
    const action = {
      operation: operationCode[permission.operation],
      resourceType: resourceTypeCode[permission.resourceType],
      resourceName: permission.resourceName,
    };
    if (!(this.#index.decide(asker, action) ?? this.#allowsWithoutEntry)) return false;
    const needed = this.#services?.guard(permission);
    if (needed === undefined || this.#index.allowsByName(asker, action)) return true;
    const cluster = { resourceType: 'Cluster', resourceName: 'kafka-cluster' } as const;
    if (
      this.allowsOnce(asker, { ...cluster, operation: needed }) ||
      this.allowsOnce(asker, { ...cluster, operation: 'ClusterAction' })
    )
      return true;
    this.#explain(asker, permission, needed);
    return false;
  }

  /** Once, since the client only learns that it is not authorized. Listing all topics is no attempt. */
  #explain({ principal }: Asker, permission: Permission, needed: OperationName): void {
    const key = `${principal} ${permission.resourceName}`;
    if (permission.operation === 'Describe' || this.#explained.has(key)) return;
    if (this.#explained.size >= REMEMBERED_MAX) return;
    this.#explained.add(key);
    this.#services?.report.warn('an ACL for * does not cover the topics and groups of services', {
      principal,
      ...permission,
      todo: `for a worker or registry, add an ACL with this name, or ${needed} on the cluster`,
    });
  }

  #decide(
    asker: AskingConnection,
    operation: OperationName,
    resourceType: ResourceTypeName,
    resourceName: string,
  ): boolean {
    const remembered = this.#memoryOf(asker);
    const { last } = remembered;
    if (
      last.operation === operation &&
      last.resourceType === resourceType &&
      last.resourceName === resourceName
    ) {
      return last.isAllowed;
    }
    const type = resourceTypeCode[resourceType];
    const code = operationCode[operation];
    let decisions = remembered.byAction[code * TYPES_MAX + type];
    if (decisions === undefined) {
      decisions = new Map();
      remembered.byAction[code * TYPES_MAX + type] = decisions;
    }
    last.operation = operation;
    last.resourceType = resourceType;
    last.resourceName = resourceName;
    const known = decisions.get(resourceName);
    if (known !== undefined) {
      last.isAllowed = known;
      return known;
    }
    const isAllowed = this.allowsOnce(asker, { operation, resourceType, resourceName });
    decisions.set(resourceName, isAllowed);
    last.isAllowed = isAllowed;
    remembered.count++;
    return isAllowed;
  }

  /** Whether the operation is allowed on any resource of the type. */
  allowsSomewhere(
    asker: AskingConnection,
    operation: OperationName,
    resourceType: ResourceTypeName,
  ): boolean {
    // Like Kafka, checks a name that does not exist: super users are allowed, and everybody if there are
    // no entries.
    if (this.allows(asker, operation, resourceType, 'hardcode')) return true;
    return this.#index.decideSomewhere(
      asker,
      operationCode[operation],
      resourceTypeCode[resourceType],
    );
  }

  /** The allowed operations as a bit field for responses (KIP-430). */
  operationsOf(
    asker: AskingConnection,
    operations: readonly OperationName[],
    resourceType: ResourceTypeName,
    resourceName: string,
  ): number {
    let bits = 0;
    for (const operation of operations) {
      if (!this.allows(asker, operation, resourceType, resourceName)) continue;
      bits |= 1 << operationCode[operation];
    }
    return bits;
  }

  #memoryOf({ connection, principal }: AskingConnection): Decisions {
    const { decisions: known } = connection;
    if (
      known instanceof Decisions &&
      known.version === this.#version &&
      known.count < REMEMBERED_MAX &&
      known.principal === principal
    ) {
      return known;
    }
    const fresh = new Decisions(this.#version, principal);
    connection.decisions = fresh;
    return fresh;
  }
}

interface AuthorizerRules {
  readonly superUsers: ReadonlySet<string>;
  readonly allowsWithoutEntry: boolean;
  readonly services?: { readonly guard: ServiceGuard; readonly report: Report };
}

/**
 * Returns `undefined` if no authorizer is configured, which allows everything. As in Kafka, its settings
 * only apply if there is one. Throws `ConfigError`.
 */
export function configuredAuthorizer(config: BrokerValues, report: Report): Authorizer | undefined {
  if (config.get('authorizer.class.name') === '') return undefined;
  return new Authorizer(authorizerRules(config, report));
}

/** Throws `ConfigError`. */
export function authorizerRules(config: BrokerValues, report: Report): Required<AuthorizerRules> {
  const superUsers = new Set<string>();
  for (const part of (config.texts.get('super.users') ?? '').split(';')) {
    const user = part.trim();
    if (user === '') continue;
    if (!user.includes(':')) {
      throw new ConfigError(
        `expected a string in format principalType:principalName but got ${user}`,
      );
    }
    superUsers.add(user);
  }
  const text = config.texts.get('allow.everyone.if.no.acl.found') ?? '';
  const allowsWithoutEntry = text.trim().toLowerCase() === 'true';
  const services = { guard: serviceGuard(config), report };
  return { superUsers, allowsWithoutEntry, services };
}
