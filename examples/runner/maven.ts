/** Compiles the Java sources into `target/`. The first time, Maven downloads their libraries. */
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { createInterface } from 'node:readline';
import { ExampleError } from './error.ts';
import type { Run } from './run.ts';

const JAVA_MIN = 25;
const PROGRESS_MS = 3000;
const ERRORS_KEPT = 10;

/** Returns the command that runs a class, without the name of the class. */
export async function compileJava(run: Run, project: string): Promise<[string, ...string[]]> {
  const { stdout } = spawnSync('javac', ['-version'], { encoding: 'utf8' });
  if (!(Number(/javac (\d+)/.exec(stdout ?? '')?.[1]) >= JAVA_MIN))
    throw new ExampleError(
      `this example needs Java: install a JDK ${JAVA_MIN} or later, with java and javac on the PATH`,
    );
  run.say('compiling with Maven');
  await runMaven(run, project);
  const target = join(project, 'target');
  const classPath = [join(target, 'classes'), readFileSync(join(target, 'classpath'), 'utf8')];
  // A killed JVM cannot delete its temporary files, so they go where the runner does that.
  const temporary = [`-Djava.io.tmpdir=${run.directory}`, '-XX:-UsePerfData'];
  const shortLived = ['-Xmx1g', '-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1'];
  // Flink and Spark use both, and Java would warn of that at each start.
  const allowed = ['--enable-native-access=ALL-UNNAMED', '--sun-misc-unsafe-memory-access=allow'];
  return ['java', ...temporary, ...shortLived, ...allowed, '-cp', classPath.join(delimiter)];
}

async function runMaven(run: Run, project: string): Promise<void> {
  const maven = spawn('mvn', ['--batch-mode', 'compile'], { cwd: project });
  run.defer(() => void maven.kill());
  const errors: string[] = [];
  let [downloadCount, progressMs] = [0, 0];
  for (const input of [maven.stdout, maven.stderr]) {
    createInterface({ input }).on('line', (line) => {
      const isError = input === maven.stderr || line.startsWith('[ERROR]');
      if (isError && errors.length < ERRORS_KEPT) errors.push(line);
      if (!line.includes('Downloaded from')) return;
      downloadCount++;
      if (performance.now() < progressMs) return;
      progressMs = performance.now() + PROGRESS_MS;
      run.say(`downloading libraries, which happens once: file ${downloadCount}`);
    });
  }
  const [status] = await once(maven, 'close').catch(() => {
    throw new ExampleError('this example needs Maven: install it, with mvn on the PATH');
  });
  if (status !== 0) throw new ExampleError(['mvn compile has failed:', ...errors].join('\n'));
}
