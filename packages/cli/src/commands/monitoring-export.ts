/** Writes the files for Prometheus and Grafana. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { monitoringFiles } from '@odradek/monitoring/files';
import { command } from '../command-line/command.ts';
import { CommandFailure, UsageMistake } from '../process/failure.ts';
import { writeFiles } from '../process/write-files.ts';

export const monitoringExport = command({
  name: 'monitoring export',
  positionals: '[DIRECTORY]',
  options: {
    target: {
      type: 'string',
      multiple: true,
      value: 'HOST:PORT',
      description: "a node's metrics (default: localhost:9404); may be repeated",
    },
    force: { type: 'boolean', description: 'replace files that differ' },
  },
  examples: [
    'odradek monitoring export',
    'odradek monitoring export /etc/prometheus --target a:9404 --target b:9404',
  ],
  run: async ({ options, positionals: [directory = 'monitoring', ...rest], context }) => {
    if (rest.length > 0) throw new UsageMistake(`one directory, not also ${rest.join(' ')}`);
    const files = monitoringFiles(options.target);
    for (const [name, text] of files) {
      const path = join(directory, name);
      if (options.force === true || !existsSync(path) || readFileSync(path, 'utf8') === text)
        continue;
      throw new CommandFailure(`${path} exists and differs: add --force to replace it`);
    }
    writeFiles(directory, files);
    context.print(`Start Prometheus with --config.file=${join(directory, 'prometheus.yml')}`);
    context.print(`Import the files of ${join(directory, 'dashboards')} into Grafana.`);
  },
});
