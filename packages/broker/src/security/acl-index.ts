/**
 * An index of access control entries by resource type, pattern name and principal. To decide about a
 * name it looks up the name itself, `*`, and one prefix for each length that occurs in a pattern, so the
 * number of entries hardly matters.
 *
 * Rules: denials take precedence. Permission to read, write, delete or alter implies permission to
 * describe; permission to alter configs implies permission to describe them. A denial implies nothing.
 * Spec: KIP-11, KIP-290, KIP-801, KIP-1276 (subnets).
 */
import type { Immutable } from '@odradek/machines';
import {
  ACL_WILDCARD,
  aclOperation,
  aclPatternType,
  aclPermission,
  type ClusterEntryOf,
  canonicalHost,
  hostBits,
} from '@odradek/machines/cluster';

export type AclEntry = Immutable<ClusterEntryOf<'accessControlEntryRecord'>>;

/** The operation and resource type to check, as Kafka's numbers. */
export interface Action {
  readonly operation: number;
  readonly resourceType: number;
  readonly resourceName: string;
}

/** The principal, such as `User:ann`, and its address. */
export interface Asker {
  readonly principal: string;
  readonly clientAddress: string;
}

const EVERY_USER = 'User:*';

/** The host is canonical. */
type Indexed = AclEntry & { readonly subnetBits?: string };

/** The address is canonical. Its bits are only computed if some entry has a subnet. */
type KnownAsker = Asker & { readonly addressBits: string | undefined };

type ByPrincipal = Map<string, Indexed[]>;

/** The entries for one resource type. */
class Patterns {
  readonly literal: Map<string, ByPrincipal> = new Map();
  readonly prefixed: Map<string, ByPrincipal> = new Map();
  /** The number of patterns of each length. Its size limits the lookups of a decision. */
  readonly prefixLengths: Map<number, number> = new Map();

  add(entry: Indexed): void {
    const { resourceName: name, principal } = entry;
    const isPrefix = entry.patternType === aclPatternType.PREFIXED;
    const patterns = isPrefix ? this.prefixed : this.literal;
    let principals = patterns.get(name);
    if (principals === undefined) {
      principals = new Map();
      patterns.set(name, principals);
      if (isPrefix) this.#count(name.length, 1);
    }
    const entries = principals.get(principal);
    if (entries === undefined) principals.set(principal, [entry]);
    else entries.push(entry);
  }

  remove({ id, patternType, resourceName: name, principal }: AclEntry): void {
    const isPrefix = patternType === aclPatternType.PREFIXED;
    const patterns = isPrefix ? this.prefixed : this.literal;
    const principals = patterns.get(name);
    const entries = principals?.get(principal)?.filter((entry) => entry.id !== id);
    if (principals === undefined || entries === undefined) return;
    if (entries.length > 0) {
      principals.set(principal, entries);
      return;
    }
    principals.delete(principal);
    if (principals.size > 0) return;
    patterns.delete(name);
    if (isPrefix) this.#count(name.length, -1);
  }

  #count(length: number, change: number): void {
    const count = (this.prefixLengths.get(length) ?? 0) + change;
    if (count === 0) this.prefixLengths.delete(length);
    else this.prefixLengths.set(length, count);
  }

  *of(name: string): Iterable<ByPrincipal> {
    const exact = this.literal.get(name);
    if (exact !== undefined) yield exact;
    const every = name === ACL_WILDCARD ? undefined : this.literal.get(ACL_WILDCARD);
    if (every !== undefined) yield every;
    for (const length of this.prefixLengths.keys()) {
      if (length > name.length) continue;
      const prefixed = this.prefixed.get(name.slice(0, length));
      if (prefixed !== undefined) yield prefixed;
    }
  }
}

export class AclIndex {
  readonly #entries = new Map<string, Indexed>();
  readonly #byType = new Map<number, Patterns>();
  #subnetCount = 0;

  get size(): number {
    return this.#entries.size;
  }

  add(stored: AclEntry): void {
    this.remove(stored.id);
    const host = canonicalHost(stored.host);
    const subnetBits = host.includes('/') ? hostBits(host) : undefined;
    let entry: Indexed = host === stored.host ? stored : { ...stored, host };
    if (subnetBits !== undefined) {
      entry = { ...entry, subnetBits };
      this.#subnetCount++;
    }
    this.#entries.set(entry.id, entry);
    const patterns = this.#byType.get(entry.resourceType) ?? new Patterns();
    this.#byType.set(entry.resourceType, patterns);
    patterns.add(entry);
  }

  remove(id: string): void {
    const entry = this.#entries.get(id);
    if (entry === undefined) return;
    this.#entries.delete(id);
    if (entry.subnetBits !== undefined) this.#subnetCount--;
    this.#byType.get(entry.resourceType)?.remove(entry);
  }

  /** Returns `undefined` if there is no entry for that resource, for any principal. */
  decide(asking: Asker, action: Action): boolean | undefined {
    const asker = this.#known(asking);
    let decision: boolean | undefined;
    const patterns = this.#byType.get(action.resourceType)?.of(action.resourceName) ?? [];
    for (const principals of patterns) {
      decision ??= false;
      for (const principal of [asker.principal, EVERY_USER]) {
        for (const entry of principals.get(principal) ?? []) {
          if (!isFor(entry, asker, action.operation)) continue;
          if (entry.permissionType === aclPermission.DENY) return false;
          decision = true;
        }
        if (asker.principal === EVERY_USER) break;
      }
    }
    return decision;
  }

  /** Whether an entry that is not for `*` allows the action. */
  allowsByName(asking: Asker, { operation, resourceType, resourceName }: Action): boolean {
    const asker = this.#known(asking);
    return Iterator.from(this.#byType.get(resourceType)?.of(resourceName) ?? [])
      .flatMap((principals) =>
        [asker.principal, EVERY_USER].flatMap((who) => principals.get(who) ?? []),
      )
      .some(
        (entry) =>
          entry.resourceName !== ACL_WILDCARD &&
          entry.permissionType === aclPermission.ALLOW &&
          isFor(entry, asker, operation),
      );
  }

  /**
   * Whether the operation is allowed for at least one resource that may exist: some entry allows it and
   * no entry denies it there as a whole. As in Kafka, permissions imply no others here.
   */
  decideSomewhere(asking: Asker, operation: number, resourceType: number): boolean {
    const asker = this.#known(asking);
    const patterns = this.#byType.get(resourceType);
    if (patterns === undefined) return false;
    const literal = namesIn(patterns.literal, asker, operation);
    if (literal.denied.has(ACL_WILDCARD)) return false;
    if (literal.allowed.has(ACL_WILDCARD)) return true;
    const prefixed = namesIn(patterns.prefixed, asker, operation);
    const isDenied = (name: string): boolean =>
      Array.from(prefixed.denied).some((prefix) => name.startsWith(prefix));
    for (const name of literal.allowed) {
      if (!literal.denied.has(name) && !isDenied(name)) return true;
    }
    for (const prefix of prefixed.allowed) if (!isDenied(prefix)) return true;
    return false;
  }

  #known(asker: Asker): KnownAsker {
    const clientAddress = canonicalHost(asker.clientAddress);
    const addressBits = this.#subnetCount === 0 ? undefined : hostBits(clientAddress);
    return { principal: asker.principal, clientAddress, addressBits };
  }
}

function isForHost({ host, subnetBits }: Indexed, asker: KnownAsker): boolean {
  if (host === ACL_WILDCARD || host === asker.clientAddress) return true;
  return subnetBits !== undefined && asker.addressBits?.startsWith(subnetBits) === true;
}

function isFor(entry: Indexed, asker: KnownAsker, operation: number): boolean {
  if (!isForHost(entry, asker)) return false;
  if (entry.operation === operation || entry.operation === aclOperation.ALL) return true;
  return entry.permissionType === aclPermission.ALLOW && implies(entry.operation, operation);
}

function implies(allowed: number, asked: number): boolean {
  switch (asked) {
    case aclOperation.DESCRIBE:
      return (
        allowed === aclOperation.READ ||
        allowed === aclOperation.WRITE ||
        allowed === aclOperation.DELETE ||
        allowed === aclOperation.ALTER
      );
    case aclOperation.DESCRIBE_CONFIGS:
      return allowed === aclOperation.ALTER_CONFIGS;
    default:
      return false;
  }
}

function namesIn(
  patterns: ReadonlyMap<string, ByPrincipal>,
  asker: KnownAsker,
  operation: number,
): { readonly allowed: Set<string>; readonly denied: Set<string> } {
  const allowed = new Set<string>();
  const denied = new Set<string>();
  for (const [name, principals] of patterns) {
    for (const who of [asker.principal, EVERY_USER]) {
      for (const entry of principals.get(who) ?? []) {
        if (!isForHost(entry, asker)) continue;
        if (entry.operation !== operation && entry.operation !== aclOperation.ALL) continue;
        (entry.permissionType === aclPermission.DENY ? denied : allowed).add(name);
      }
    }
  }
  return { allowed, denied };
}
