/**
 * Named sets of client configs. They are in one file, with a section for each profile, and the name
 * of the default profile before the first section.
 */
import { mkdirSync, renameSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { dirname, join } from 'node:path';
import { parseProperties } from '@odradek/world/text';
import { didYouMean } from '../command-line/nearest.ts';
import { CommandFailure } from '../process/failure.ts';
import { readTextIfThere } from '../process/read-text.ts';

interface Profiles {
  /** The name of the default profile. */
  readonly chosen: string | undefined;
  readonly all: ReadonlyMap<string, ReadonlyMap<string, string>>;
}

const heading = /^[ \t]*\[([^\]\r\n]+)\][ \t]*\r?$/m;

export function profilesFile(): string {
  const folder = process.env['XDG_CONFIG_HOME'] || join(homeFolder(), '.config');
  return process.env['ODRADEK_PROFILES'] || join(folder, 'odradek', 'profiles');
}

/** A container may run with a user id that has no account. Container engines then take the root. */
function homeFolder(): string {
  try {
    return homedir();
  } catch {
    return '/';
  }
}

export function readProfiles(): Profiles {
  const [head = '', ...parts] = textOfFile().split(heading);
  const all = new Map<string, ReadonlyMap<string, string>>();
  for (let at = 0; at < parts.length; at += 2) {
    all.set((parts[at] ?? '').trim(), parseProperties(parts[at + 1] ?? ''));
  }
  const chosen = process.env['ODRADEK_PROFILE'] || parseProperties(head).get('profile');
  return { chosen: chosen === '' ? undefined : chosen, all };
}

/** The configs of a profile. Throws a `CommandFailure` if it does not exist. */
export function profileNamed(name: string, { all }: Profiles): ReadonlyMap<string, string> {
  const found = all.get(name);
  if (found !== undefined) return found;
  const message = `unknown profile "${name}"${didYouMean(name, all.keys())}`;
  throw new CommandFailure(message, `Profiles are defined in ${profilesFile()}.`);
}

/** Sets the default profile; none without a name. */
export function chooseProfile(name: string | undefined): void {
  const [head = ''] = textOfFile().split(heading, 1);
  const rest = textOfFile().slice(head.length);
  const others = head
    .split('\n')
    .filter((line) => line.trim() !== '' && !/^\s*profile\b/.test(line));
  const lines = name === undefined ? others : [`profile=${name}`, ...others];
  const file = profilesFile();
  mkdirSync(dirname(file), { recursive: true });
  const draft = `${file}.${process.pid}`;
  const text = lines.length === 0 ? rest.trimStart() : `${lines.join('\n')}\n\n${rest.trimStart()}`;
  // The file may contain passwords.
  writeFileSync(draft, text, { mode: 0o600 });
  renameSync(draft, file);
}

function textOfFile(): string {
  return readTextIfThere(profilesFile()) ?? '';
}
