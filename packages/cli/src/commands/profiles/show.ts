/** Shows a profile without its secrets. */
import { command, outputOptions } from '../../command-line/command.ts';
import { CommandFailure, UsageMistake } from '../../process/failure.ts';
import { show } from '../../process/output.ts';
import { profileNamed, readProfiles } from '../../profiles/profiles.ts';

const HIDDEN = '(hidden)';
/** Rather hides too much than too little. */
const secretName =
  /password|passphrase|secret|jaas|credential|assertion|auth\.(user\.info|token)|keystore\.(key|certificate)/i;
const secretValue = /password|-----BEGIN|:\/\/[^/]*@/i;

export const profilesShow = command({
  name: 'profiles show',
  positionals: '[PROFILE]',
  options: { ...outputOptions },
  examples: ['odradek profiles show', 'odradek profiles show production'],
  run: async ({ options, positionals: [name, ...more], context }) => {
    if (more.length > 0) throw new UsageMistake('give only one profile');
    const profiles = readProfiles();
    const wanted = name ?? profiles.chosen;
    if (wanted === undefined) {
      throw new CommandFailure('no default profile', 'See: odradek profiles list');
    }
    const settings = Array.from(profileNamed(wanted, profiles), ([key, value]) => {
      const isSecret = secretName.test(key) || secretValue.test(value);
      return [key, isSecret ? HIDDEN : value] as const;
    });
    const titles = ['SETTING', 'VALUE'];
    show(context, options.json, Object.fromEntries(settings), { titles, rows: settings });
  },
});
