/**
 * Creates a command's client from its connection options and from a file with Kafka's client
 * configs.
 */
import { ConfigError, resolveVariables } from '@odradek/broker/security';
import { Client, type NodeClientOptions } from '@odradek/client';
import { clientProperties, clientSecurity, optionsOf } from '@odradek/client/properties';
import { parseProperties } from '@odradek/world/text';
import { keyValues } from '../command-line/arguments.ts';
import { CommandFailure, UsageMistake } from '../process/failure.ts';
import { readText, readTextIfThere } from '../process/read-text.ts';
import { profileNamed, profilesFile, readProfiles } from '../profiles/profiles.ts';
import { misspelt } from './client-settings.ts';

const BOOTSTRAP_DEFAULT = 'localhost:9092';
/** Shorter than the client's default, because people wait for the command. */
const CALL_TIMEOUT_MS = 10_000;

export interface ConnectionChoice {
  readonly 'bootstrap-server'?: string | undefined;
  /** Connects to controllers instead of brokers. */
  readonly 'bootstrap-controller'?: string | undefined;
  readonly 'command-config'?: string | undefined;
  readonly profile?: string | undefined;
  readonly 'command-property'?: readonly string[] | undefined;
  /** Further configs, which override those of the file. */
  readonly settings?: Readonly<Record<string, string>> | undefined;
}

export function openClient(
  choice: ConnectionChoice,
  extra: Partial<NodeClientOptions> = {},
): Client {
  return new Client({ ...clientOptionsOf(choice), ...extra });
}

export function clientOptionsOf(choice: ConnectionChoice): NodeClientOptions {
  const settings = settingsOf(choice);
  for (const line of misspelt(settings.keys())) process.stderr.write(`odradek: ${line}\n`);
  const controllers = choice['bootstrap-controller'];
  const bootstrapServers =
    controllers ??
    choice['bootstrap-server'] ??
    settings.get('bootstrap.servers') ??
    BOOTSTRAP_DEFAULT;
  return {
    clientId: 'odradek-cli',
    logLevel: 'error',
    callTimeoutMs: CALL_TIMEOUT_MS,
    ...optionsOf(clientProperties, Object.fromEntries(settings)),
    // The address tells the region of an Amazon MSK cluster.
    ...clientSecurity(new Map(settings).set('bootstrap.servers', bootstrapServers)),
    bootstrapServers,
    endpoints: controllers === undefined ? 'brokers' : 'controllers',
  };
}

/** Kafka's client configs from the file, overridden by those of the command line. */
export function settingsOf(choice: ConnectionChoice): ReadonlyMap<string, string> {
  return new Map([
    ...profileOf(choice),
    ...readSettings(choice['command-config']),
    ...Object.entries(choice.settings ?? {}),
    ...Object.entries(keyValues('command-property', choice['command-property'] ?? [])),
  ]);
}

/**
 * The given profile, or the default one. The default profile is ignored if other brokers or configs
 * are given, because its passwords must not be sent to them.
 */
function profileOf(choice: ConnectionChoice): ReadonlyMap<string, string> {
  const { profile, settings = {} } = choice;
  if (profile !== undefined && choice['command-config'] !== undefined) {
    throw new UsageMistake('--profile and --command-config exclude each other');
  }
  const isElsewhere =
    choice['bootstrap-server'] !== undefined ||
    choice['bootstrap-controller'] !== undefined ||
    choice['command-config'] !== undefined ||
    settings['bootstrap.servers'] !== undefined;
  if (profile === undefined && isElsewhere) return new Map();
  const profiles = readProfiles();
  const name = profile ?? profiles.chosen;
  return name === undefined ? new Map() : resolved(profileNamed(name, profiles), profilesFile());
}

/** Runs `task` with a client, and closes the client. */
export async function withClient<T>(
  choice: ConnectionChoice,
  task: (client: Client) => Promise<T>,
  extra: Partial<NodeClientOptions> = {},
): Promise<T> {
  await using client = openClient(choice, extra);
  return await task(client);
}

/**
 * Reads configs from a .properties file, and resolves variables such as `${file:…}`. Throws a
 * `CommandFailure`.
 */
export function readSettings(file: string | undefined): ReadonlyMap<string, string> {
  return resolved(readProperties(file), file ?? '');
}

function resolved(
  properties: ReadonlyMap<string, string>,
  from: string,
): ReadonlyMap<string, string> {
  const sources = { environment: process.env, readFile: readTextIfThere };
  try {
    const settings = resolveVariables(properties, sources);
    // Spaces around a value are ignored, as in a node's settings.
    return new Map([...settings].map(([name, value]) => [name, value.trim()]));
  } catch (error) {
    if (!(error instanceof ConfigError)) throw error;
    throw new CommandFailure(`cannot read ${from}: ${error.message}`);
  }
}

/** Like `readSettings`, but keeps spaces, which can be meaningful, for example in separators. */
export function readProperties(file: string | undefined): ReadonlyMap<string, string> {
  if (file === undefined) return new Map();
  const text = readText(file);
  try {
    return parseProperties(text);
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error;
    throw new CommandFailure(`cannot read ${file}: ${error.message}`);
  }
}
