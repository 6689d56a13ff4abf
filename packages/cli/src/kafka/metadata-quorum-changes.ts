/** `kafka-metadata-quorum.sh add-controller` and `remove-controller`. Spec: KIP-853, KIP-1312. */
import { join } from 'node:path';
import { type Admin, isBrokerError, type NewVoter } from '@odradek/client';
import { isUuid } from '@odradek/wire';
import { type ParsedOptions, wholeNumber } from '../command-line/arguments.ts';
import { readSettings } from '../connecting/client.ts';
import type { Context } from '../process/context.ts';
import { isUnsupported } from '../quorum/registration.ts';
import { isClientError, javaMessage } from './java-errors.ts';
import { type bootstrap, requireOptions, ToolFailure, text } from './tool.ts';

export const changeOptions = {
  'controller-id': { ...text('ID', 'with remove-controller: its node id'), short: 'i' },
  'controller-directory-id': {
    ...text('DIRECTORY', 'with remove-controller: the id of its metadata directory'),
    short: 'd',
  },
  unregister: { type: 'boolean', description: 'with remove-controller: also unregister it' },
  'dry-run': { type: 'boolean', description: 'only print the change' },
} as const;

type Options = ParsedOptions<typeof changeOptions & typeof bootstrap>;

/** `--command-config` is the file of the new controller. */
export async function addController(
  admin: Admin,
  { 'command-config': file, 'dry-run': isDry = false }: Options,
  context: Context,
): Promise<void> {
  if (file === undefined) {
    throw new ToolFailure(
      'You must supply the configuration file of the controller you are adding when using add-controller.',
    );
  }
  const voter = voterOf(readSettings(file));
  if (!isDry) await admin.addVoter(voter);
  const endpoints = voter.listeners.map(
    ({ name, host, port }) => `${name}://${host.includes(':') ? `[${host}]` : host}:${port}`,
  );
  context.print(
    `${isDry ? 'DRY RUN of adding' : 'Added'} controller ${voter.id} with directory id ` +
      `${voter.directoryId} and endpoints: ${endpoints.join(', ')}`,
  );
}

export async function removeController(
  admin: Admin,
  options: Options,
  context: Context,
): Promise<void> {
  requireOptions(options, ['controller-id', 'controller-directory-id']);
  const { 'controller-directory-id': directoryId = '', 'dry-run': isDry = false } = options;
  const id = wholeNumber('controller-id', options['controller-id'] ?? '');
  if (!isUuid(directoryId))
    throw new ToolFailure(`Failed to parse --controller-directory-id: ${directoryId}`);
  const failure = (what: string, error: unknown): ToolFailure =>
    new ToolFailure(
      `Failed to ${what} ${id}: ${javaMessage(error)}. To unregister the controller from the ` +
        `cluster, run \`kafka-cluster.sh unregister-controller --id ${id}\`.`,
    );
  try {
    if (!isDry) await admin.removeVoter({ id, directoryId });
  } catch (error) {
    const isNoVoter = isUnsupported(error) || isBrokerError(error, 'VOTER_NOT_FOUND');
    throw options.unregister === true && isNoVoter ? failure('remove KRaft voter', error) : error;
  }
  const removed = isDry ? 'DRY RUN of removing' : 'Removed';
  context.print(`${removed} KRaft controller ${id} with directory id ${directoryId}`);
  if (options.unregister !== true) return;
  try {
    if (!isDry) await admin.unregisterController(id);
  } catch (error) {
    throw isClientError(error) ? failure('unregister controller', error) : error;
  }
  context.print(`${isDry ? 'DRY RUN of unregistering' : 'Unregistered'} KRaft controller ${id}`);
}

function voterOf(settings: ReadonlyMap<string, string>): NewVoter {
  const list = (name: string): readonly string[] =>
    (settings.get(name) ?? '').split(',').flatMap((each) => each.trim() || []);
  const missing = (what: string): never => {
    throw new ToolFailure(`${what} not found. Is this a valid controller configuration file?`);
  };
  if (!list('process.roles').includes('controller')) missing('controller in process.roles');
  const id = wholeNumber('node.id', settings.get('node.id') ?? missing('node.id'));
  const folder = settings.get('metadata.log.dir') ?? list('log.dirs')[0] ?? missing('log.dirs');
  const directoryId =
    readSettings(join(folder, 'meta.properties')).get('directory.id') ??
    missing(`The directory id of ${folder}`);
  const endpoints = [...list('advertised.listeners'), ...list('listeners')].flatMap((each) => {
    const [, name, host, port] = /^(.+):\/\/\[?(.*?)\]?:(\d+)$/.exec(each) ?? [];
    if (name === undefined) return [];
    return { name: name.toUpperCase(), host: host || 'localhost', port: Number(port) };
  });
  const listeners = list('controller.listener.names').map(
    (name) =>
      endpoints.find((each) => each.name === name.toUpperCase()) ?? missing(`The listener ${name}`),
  );
  if (listeners.length === 0) missing('controller.listener.names');
  return { id, directoryId, listeners };
}
