/**
 * The `--delete` action for share and streams groups. Groups of another type or with members are
 * refused without a request.
 */
import type { Admin, GroupListing } from '@odradek/client';
import type { GroupChoice } from './group-options.ts';
import type { Deletion } from './groups-delete.ts';
import { chosenGroups, type GroupKind } from './modern-groups.ts';

export async function deletionOf(
  admin: Admin,
  kind: GroupKind,
  chosen: GroupChoice,
): Promise<Deletion> {
  const listings = await admin.listGroups({ types: [kind.type] });
  const byId = new Map(listings.map((listing) => [listing.id, listing]));
  const groupIds = await chosenGroups(admin, kind, chosen);
  const refused = new Map<string, string>();
  for (const groupId of groupIds) {
    const why = refusal(kind, groupId, byId.get(groupId));
    if (why !== undefined) refused.set(groupId, why);
  }
  return { groupIds, refused };
}

function refusal(
  { type }: GroupKind,
  groupId: string,
  listing: GroupListing | undefined,
): string | undefined {
  if (listing === undefined) {
    return type === 'share'
      ? `org.apache.kafka.common.errors.GroupIdNotFoundException: Group '${groupId}' is not a share group.`
      : `java.lang.IllegalArgumentException: Group '${groupId}' does not exist or is not a streams group.`;
  }
  const group = `${type === 'share' ? 'Share' : 'Streams'} group '${groupId}'`;
  switch (listing.state) {
    case 'Empty':
      return undefined;
    case 'Dead':
      return `java.lang.IllegalStateException: ${group} group state is DEAD.`;
    default:
      return `org.apache.kafka.common.errors.GroupNotEmptyException: ${group} is not EMPTY.`;
  }
}
