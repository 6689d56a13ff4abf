/** The other site of a pair, and cluster links with the state and lag of their topics. */
import type { Admin } from '@odradek/client';
import { describeLinks, summaryOfLink, troublesOfLink } from '@odradek/operations/links';
import { readinessOf } from '@odradek/operations/sites';
import { query } from './operation.ts';
import { pageOf, paging } from './paging.ts';

export const linkOperations = {
  links: query(paging, async (input, { admin, signal }) => {
    const links = await describeLinks({ admin, signal });
    const rows = links.flatMap(({ name: link, settings, topics }) =>
      topics.map(({ name: topic, partitions }) => ({
        link,
        topic,
        source: settings['bootstrap.servers'] ?? '',
        ...summaryOfLink(partitions),
      })),
    );
    return {
      site: await siteOf(admin, signal),
      troubles: links.flatMap((link) =>
        troublesOfLink(link).map((trouble) => ({ link: link.name, ...trouble })),
      ),
      topics: pageOf(rows, input, ({ link, topic }) => `${link} ${topic}`),
    };
  }),
};

async function siteOf(admin: Admin, signal: AbortSignal) {
  if ((await admin.site.status({ signal })).role === 'unpaired') return undefined;
  const site = await admin.site.describe({ signal });
  const { role, pointAgeMs, otherServers } = site;
  return { role, pointAgeMs, otherServers, findings: await readinessOf(admin, site, signal) };
}
