/** An ACL as messages and plans show it. */
import type { AclEntry } from '@odradek/client/any-world';

/** Equal for equal entries only. */
export function aclText(entry: AclEntry): string {
  const { permission, principal, host, operation, resourceType, resourceName } = entry;
  const from = host === '*' ? '' : ` from ${host}`;
  const prefixed = entry.patternType === 'prefixed' ? 'prefixed ' : '';
  return `${permission} ${principal}${from} ${operation} on ${prefixed}${resourceType} ${resourceName}`;
}
