/** Creates a project for a connector. */
import { existsSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { command } from '../../command-line/command.ts';
import { projectFiles } from '../../connect/templates.ts';
import { CommandFailure, UsageMistake } from '../../process/failure.ts';
import { writeFiles } from '../../process/write-files.ts';

export const connectNew = command({
  name: 'connect new',
  positionals: 'DIRECTORY',
  options: { sink: { type: 'boolean', description: 'a sink instead of a source' } },
  examples: ['odradek connect new weather', 'odradek connect new pager --sink'],
  run: async ({ options, positionals: [directory, ...rest], context }) => {
    if (directory === undefined || rest.length > 0)
      throw new UsageMistake('give one directory', 'odradek connect new --help');
    const name =
      basename(resolve(directory))
        .toLowerCase()
        .match(/[a-z\d]+/g)
        ?.join('-') ?? 'connector';
    const files = projectFiles(name, options.sink ? 'sink' : 'source');
    const taken = [...files.keys()].map((file) => join(directory, file)).find(existsSync);
    if (taken !== undefined)
      throw new CommandFailure(`${taken} exists already`, 'Choose a new directory.');
    writeFiles(directory, files);
    context.print(`Created the connector ${name} in ${directory}. There, run:\n`);
    context.print(
      '  odradek connect try example.properties --plugin-path .\n  npm install --save-dev /path/to/odradek/dist/*.tgz   # from npm run pack\n  npm test',
    );
  },
});
