/** The variables of a process, and the files that they name. */
import { ConfigError } from '../config-error.ts';

export type Environment = Readonly<Record<string, string | undefined>>;

export interface Surroundings {
  readonly environment: Environment;
  /** `undefined` if the file does not exist. */
  readonly readFile: (path: string) => string | undefined;
  readonly exists: (path: string) => boolean;
}

/** Compose sets a variable to the empty text if `${NAME}` has no value. The images treat that as unset. */
export function variableOf(environment: Environment, name: string): string | undefined {
  const text = environment[name];
  return text === undefined || text.trim() === '' ? undefined : text;
}

/** The text of a secret file, without the line ends that editors add. Throws `ConfigError`. */
export function secretIn({ readFile }: Surroundings, variable: string, path: string): string {
  const text = readFile(path);
  if (text !== undefined) return text.replace(/[\r\n]\s*$/, '');
  throw new ConfigError(
    `${variable} names the file ${path}, which does not exist. Mount it there.`,
  );
}

/** A variable, or the content of the file that `NAME_FILE` names. Throws `ConfigError`. */
export function variableOrFile(surroundings: Surroundings, name: string): string | undefined {
  const path = variableOf(surroundings.environment, `${name}_FILE`);
  if (path === undefined) return variableOf(surroundings.environment, name);
  const text = secretIn(surroundings, `${name}_FILE`, path);
  if (text.trim() !== '') return text;
  throw new ConfigError(
    `${name}_FILE names the file ${path}, which is empty. Put the value there.`,
  );
}
