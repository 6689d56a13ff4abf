/** MySQL encrypts its log only with a keyring, which it finds through a file beside its program. */
import { copyFileSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

const COMPONENT = 'component_keyring_file';

/** Returns the command of a copy that has one. The installed program is shared with other runs. */
export function withKeyring(program: string, folder: string): string[] {
  const home = dirname(dirname(program));
  const [copy, plugins] = [join(folder, 'bin', 'mysqld'), join(folder, 'plugins')];
  for (const each of [dirname(copy), plugins]) mkdirSync(each);
  copyFileSync(program, copy);
  symlinkSync(join(home, 'lib'), join(folder, 'lib'));
  symlinkSync(join(home, 'lib', 'plugin', `${COMPONENT}.so`), join(plugins, `${COMPONENT}.so`));
  writeFileSync(`${copy}.my`, JSON.stringify({ components: `file://${COMPONENT}` }));
  writeFileSync(
    join(plugins, `${COMPONENT}.cnf`),
    JSON.stringify({ path: join(folder, 'keyring'), read_only: false }),
  );
  return [copy, '--no-defaults', `--basedir=${home}`, `--plugin-dir=${plugins}`];
}
