/**
 * Builds the Dockerfile with buildah. No registry is needed: the image of the build stage is a
 * minimal Debian with this machine's Node and npm.
 */
import assert from 'node:assert/strict';
import {
  chmodSync,
  existsSync,
  mkdirSync,
  readFileSync,
  realpathSync,
  writeFileSync,
} from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { cacheFolder, fillOnce, temporaryFolder } from '../../harness/programs/cache.ts';
import { runOrThrow } from '../../harness/programs/command.ts';
import { installed, NotInstalled } from '../../harness/programs/servers.ts';
import { INSTALL_TIMEOUT_MS } from '../../harness/programs/toolchains.ts';

export const checkout: string = join(import.meta.dirname, '../../..');
const PACKING = 'npm run pack && ';
const AUTHORITIES = '/etc/ssl/certs/ca-certificates.crt';
/** A build has three installations, and compiles all packages while other suites use the processors. */
const BUILD_TIMEOUT_MS = 4 * INSTALL_TIMEOUT_MS;

export interface Image {
  /** The folder with its files. */
  readonly root: string;
  readonly sizeBytes: number;
  readonly config: {
    readonly User: string;
    readonly Env: readonly string[];
    readonly Cmd: readonly string[];
    readonly WorkingDir: string;
    readonly Volumes: Readonly<Record<string, object>>;
    readonly Healthcheck: { readonly Test: readonly string[] };
  };
}

type Buildah = (...args: string[]) => Promise<string>;

/** What `npm run pack` leaves in the build stage: folders of this machine, by their paths in the checkout. */
type Packed = Readonly<Record<'dist' | 'node_modules/node', string>>;

/** With `packed`, the build does not install and compile again. */
export async function buildImage(packed?: Packed): Promise<Image> {
  if (process.getuid?.() !== 0) throw new NotInstalled('root, to build an image');
  for (const tool of ['buildah', 'bwrap', 'mmdebstrap']) installed(tool);
  const folder = temporaryFolder('image');
  const env = { CONTAINERS_STORAGE_CONF: join(folder, 'storage.conf') };
  // vfs needs no mounts, so it works in any container.
  const storage = `driver="vfs"\ngraphroot="${folder}/graph"\nrunroot="${folder}/run"\n`;
  writeFileSync(env.CONTAINERS_STORAGE_CONF, `[storage]\n${storage}`);
  const program = installed('buildah');
  const buildah: Buildah = async (...args) =>
    (await runOrThrow(program, args, { env, timeoutMs: BUILD_TIMEOUT_MS })).stdout.trim();
  await commitBase(buildah, 'localhost/base');
  const cache = join(homedir(), '.npm');
  mkdirSync(cache, { recursive: true });
  await buildah(
    ...[
      'build',
      '--isolation=chroot',
      '--pull-never',
      '--format=docker',
      '--tag=localhost/odradek',
    ],
    ...(packed === undefined ? [] : withoutPacking(folder, packed)),
    ...['--build-arg=BUILD_IMAGE=localhost/base', `--volume=${cache}:/root/.npm`, checkout],
  );
  const { Docker } = JSON.parse(await buildah('inspect', '--type=image', 'localhost/odradek'));
  const mounted = await buildah(
    'mount',
    await buildah('from', '--pull-never', 'localhost/odradek'),
  );
  const root = join(folder, 'root');
  await runOrThrow('cp', ['-al', mounted, root]);
  chmodSync(root, 0o755);
  const size = await runOrThrow('du', ['--summarize', '--bytes', root]);
  return { root, sizeBytes: Number.parseInt(size.stdout, 10), config: Docker.config };
}

/** The options of buildah for a Dockerfile that finds the results of `npm run pack` in place. */
function withoutPacking(folder: string, packed: Packed): string[] {
  const text = readFileSync(join(checkout, 'Dockerfile'), 'utf8');
  assert.ok(text.includes(PACKING), `the Dockerfile no longer has "${PACKING}"`);
  const file = join(folder, 'Dockerfile');
  writeFileSync(file, text.replace(PACKING, ''));
  const volumes = Object.entries(packed).map(
    ([path, from]) => `--volume=${from}:/source/${path}:ro`,
  );
  return [`--file=${file}`, ...volumes];
}

async function commitBase(buildah: Buildah, name: string): Promise<void> {
  const debian = join(cacheFolder('debian-bookworm'), 'root.tar');
  await fillOnce(cacheFolder('debian-bookworm'), async () => {
    const options = ['--variant=apt', '--include=libatomic1', '--dpkgopt=force-unsafe-io'];
    await runOrThrow(installed('mmdebstrap'), [...options, 'bookworm', debian], {
      timeoutMs: INSTALL_TIMEOUT_MS,
    });
  });
  const base = await buildah('from', 'scratch');
  await buildah('add', base, debian, '/');
  await buildah('copy', base, process.execPath, '/usr/local/bin/node');
  await buildah('copy', base, join(realpathSync(installed('npm')), '../..'), '/opt/npm');
  const root = await buildah('mount', base);
  await runOrThrow('ln', ['-s', '/opt/npm/bin/npm-cli.js', `${root}/usr/local/bin/npm`]);
  // The build reaches npm's registry the way this machine does.
  const registry = (await runOrThrow('npm', ['config', 'get', 'registry'])).stdout.trim();
  const variables = [`npm_config_registry=${registry}`, 'npm_config_prefer_offline=true'];
  if (existsSync(AUTHORITIES)) {
    await buildah('copy', base, AUTHORITIES, AUTHORITIES);
    variables.push(`NODE_EXTRA_CA_CERTS=${AUTHORITIES}`);
  }
  await buildah('config', ...variables.map((variable) => `--env=${variable}`), base);
  await buildah('commit', '--rm', '--disable-compression', base, name);
}
