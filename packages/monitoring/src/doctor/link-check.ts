/** Checks cluster links. */
import { ClientError } from '@odradek/client';
import { type LinkTrouble, troublesOfLink } from '@odradek/operations/links';
import type { Affected, Patient, Symptoms } from './check.ts';

/** `undefined` in a cluster without links. */
export async function checkLinks({
  admin,
  how,
}: Pick<Patient, 'admin' | 'how'>): Promise<Symptoms | undefined> {
  if ((await admin.links.list(how)).length === 0) return undefined;
  const links = await admin.links.describe(undefined, how);
  const ofKind = (wanted: LinkTrouble['kind']): Affected[] =>
    links.flatMap((link) =>
      troublesOfLink(link)
        .filter(({ kind }) => kind === wanted)
        .map(({ message, code }) => ({
          text: `${link.name}: ${message}`,
          code,
          names: { LINK: link.name },
        })),
    );
  return {
    LinkFailed: ofKind('failed'),
    LinkBehind: ofKind('lagging'),
    LinkMissedRecords: ofKind('missed'),
    LinkCannotSync: ofKind('sync'),
    LinkLeftRecordsBehind: ofKind('left-behind'),
  };
}

/** Their transactions are the source's, and their groups run there. `checkLinks` tells why they are not known. */
export async function copiedTopicsOf({
  admin,
  how,
}: Pick<Patient, 'admin' | 'how'>): Promise<ReadonlySet<string>> {
  const links = await admin.links.list(how).catch((error: unknown) => {
    if (error instanceof ClientError) return [];
    throw error;
  });
  const topics = links.flatMap((link) => link.topics);
  return new Set(topics.flatMap(({ name, state }) => (state === 'stopped' ? [] : name)));
}
