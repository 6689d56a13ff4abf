/** Checks cluster links. */
import { type LinkTrouble, troublesOfLink } from '@odradek/operations/links';
import type { Affected, Patient, Symptoms } from './check.ts';

/** `undefined` in a cluster without links. */
export async function checkLinks({
  admin,
  how,
}: Pick<Patient, 'admin' | 'how'>): Promise<Symptoms | undefined> {
  const links = (await admin.links.areSupported(how))
    ? await admin.links.describe(undefined, how)
    : [];
  if (links.length === 0) return undefined;
  const ofKind = (wanted: LinkTrouble['kind']): Affected[] =>
    links.flatMap((link) =>
      troublesOfLink(link)
        .filter(({ kind }) => kind === wanted)
        .map(({ message }) => ({ text: `${link.name}: ${message}`, names: { LINK: link.name } })),
    );
  return {
    LinkFailed: ofKind('failed'),
    LinkBehind: ofKind('lagging'),
    LinkMissedRecords: ofKind('missed'),
    LinkCannotSync: ofKind('sync'),
    LinkLeftRecordsBehind: ofKind('left-behind'),
  };
}
