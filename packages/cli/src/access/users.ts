/** Options that the user commands share. Not a command. */
import type { ScramMechanismName } from '@odradek/client';
import { UsageMistake } from '../process/failure.ts';

export const ITERATIONS_DEFAULT = 8192;
export const mechanisms: readonly ScramMechanismName[] = ['SCRAM-SHA-256', 'SCRAM-SHA-512'];

export const mechanismOption = {
  mechanism: {
    type: 'string',
    value: 'NAME',
    description: 'SCRAM-SHA-256 or SCRAM-SHA-512 (default: SCRAM-SHA-512)',
  },
} as const;

export function mechanismOf(text: string | undefined): ScramMechanismName {
  if (text === undefined) return 'SCRAM-SHA-512';
  const found = mechanisms.find((name) => name === text.toUpperCase());
  if (found === undefined)
    throw new UsageMistake(`--mechanism ${text}: ${mechanisms.join(' or ')}`);
  return found;
}

export function userOf(positionals: readonly string[]): string {
  const [user, ...more] = positionals;
  if (user === undefined || more.length > 0) throw new UsageMistake('no user given');
  return user;
}
