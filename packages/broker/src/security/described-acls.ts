/** ACLs that a cluster has described, for an authorizer outside a node. */
import type { AclEntry } from './acl-index.ts';

/** As in the requests about ACLs. */
type AclCreation = Omit<AclEntry, 'type' | 'id' | 'patternType'> & {
  readonly resourcePatternType: number;
};

/** No response has the ids of ACLs, so each gets its index. */
export function storedAcls(described: readonly AclCreation[]): AclEntry[] {
  return described.map(({ resourcePatternType: patternType, ...rest }, index) => ({
    type: 'accessControlEntryRecord',
    id: String(index),
    patternType,
    ...rest,
  }));
}
