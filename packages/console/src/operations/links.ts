/** Cluster links, with the state and lag of their topics. */
import { describeLinks, summaryOfLink, troublesOfLink } from '@odradek/operations/links';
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
      troubles: links.flatMap((link) =>
        troublesOfLink(link).map((trouble) => ({ link: link.name, ...trouble })),
      ),
      topics: pageOf(rows, input, ({ link, topic }) => `${link} ${topic}`),
    };
  }),
};
