/** Deletes a cluster link. */
import { deleteLink } from '@odradek/operations/links';
import { command, connectionOptions } from '../../command-line/command.ts';
import { linkNameOf, withCluster } from '../../links/options.ts';

export const linksDelete = command({
  name: 'links delete',
  details: 'Its topics stay, with their groups, ACLs and schemas.',
  positionals: 'LINK',
  options: { ...connectionOptions },
  examples: ['odradek links delete old'],
  run: async ({ options, positionals, context }) => {
    const link = linkNameOf(positionals, 'delete');
    await withCluster(options, context, (operation) => deleteLink(operation, link));
    context.print(`deleted link ${link}`);
  },
});
