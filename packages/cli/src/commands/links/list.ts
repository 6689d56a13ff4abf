/** Lists cluster links. */
import { describeLinks, troublesOfLink } from '@odradek/operations/links';
import { command, connectionOptions, outputOptions } from '../../command-line/command.ts';
import { withCluster } from '../../links/options.ts';
import { lagCells, lagTitles } from '../../links/show.ts';
import { show } from '../../process/output.ts';

export const linksList = command({
  name: 'links list',
  options: { ...connectionOptions, ...outputOptions },
  examples: ['odradek links list'],
  run: async ({ options, context }) => {
    const links = await withCluster(options, context, (operation) => describeLinks(operation));
    show(context, options.json, links, {
      titles: ['LINK', 'SOURCE', 'TOPICS', ...lagTitles, 'PROBLEMS'],
      rows: links.map((link) => [
        link.name,
        link.settings['bootstrap.servers'],
        link.topics.length,
        ...lagCells(link.topics.flatMap(({ partitions }) => partitions)),
        troublesOfLink(link).length,
      ]),
    });
  },
});
