/**
 * Secrets in resource files: `${env:NAME}`, `${file:PATH:KEY}` and `${directory:PATH:FILE}`, with the
 * providers of a node's settings. Unlike there, they need no declaration, and must have a value.
 */
import { dirname, resolve } from 'node:path';
import { ConfigError, resolveVariables } from '@odradek/broker/security';
import { CommandFailure } from '../../process/failure.ts';
import { readTextIfThere } from '../../process/read-text.ts';

export interface Resolved {
  readonly text: string;
  /** The values of its variables. */
  readonly secrets: readonly string[];
}

const variables = /\$?\$\{(?:env|file|directory):[^}]*\}/g;
const JAVA_PACKAGE = 'org.apache.kafka.common.config.provider';
const providers = [
  ['config.providers', 'env,file,directory'],
  ['config.providers.env.class', `${JAVA_PACKAGE}.EnvVarConfigProvider`],
  ['config.providers.file.class', `${JAVA_PACKAGE}.FileConfigProvider`],
  ['config.providers.directory.class', `${JAVA_PACKAGE}.DirectoryConfigProvider`],
] as const;

export function hasVariable(text: string): boolean {
  return text.search(variables) >= 0;
}

/** Paths are relative to `file`. `$${…}` becomes `${…}`. Throws a `CommandFailure`. */
export function resolveSecrets(text: string, file: string): Resolved {
  const secrets: string[] = [];
  const resolved = text.replace(variables, (variable) => {
    if (variable.startsWith('$$')) return variable.slice(1);
    const secret = valueOf(variable, dirname(file));
    secrets.push(secret);
    return secret;
  });
  return { text: resolved, secrets };
}

function valueOf(variable: string, folder: string): string {
  if (/^\$\{(file|directory):[^:]*$/.test(variable))
    throw new CommandFailure(
      `${variable} is incomplete: write \${file:PATH:KEY} for a key of a .properties file, or \${directory:PATH:FILE} for a whole file`,
    );
  const sources = {
    environment: process.env,
    readFile: (path: string) => readTextIfThere(resolve(folder, path)),
  };
  try {
    const value = resolveVariables(new Map([...providers, ['', variable]]), sources).get('');
    if (value === undefined || value === variable)
      throw new CommandFailure(`${variable} is not set`);
    if (value.trim() === '') throw new CommandFailure(`${variable} is empty`);
    // Editors and `echo` end a file with a line break.
    return value.replace(/[\r\n]+$/, '');
  } catch (error) {
    throw error instanceof ConfigError
      ? new CommandFailure(`${variable}: ${error.message}`)
      : error;
  }
}
