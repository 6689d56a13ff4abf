/** A plugin that compiles the console's pages into the bundle, so that users need no compiler. */
import { globSync } from 'node:fs';
import { join } from 'node:path';
import type { Plugin } from 'rolldown';
import { webFiles } from '../packages/console/src/http/web-files.ts';
import { root } from './run.ts';

export const consoleFiles: Plugin = {
  name: 'console files',
  load: {
    filter: { id: /console.src.http.web-files\.ts$/ },
    async handler(id) {
      this.addWatchFile(id);
      for (const file of globSync('packages/console/web/**/*.*', { cwd: root }))
        this.addWatchFile(join(root, file));
      return `export const webFiles = async () => (${JSON.stringify(await webFiles())});`;
    },
  },
};
