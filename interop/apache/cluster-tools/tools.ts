/** Apache Kafka's command line tools for clusters. */
import { cpSync } from 'node:fs';
import { basename, join } from 'node:path';
import {
  cacheFolder,
  fillOnce,
  fingerprint,
  temporaryFolder,
} from '../../harness/programs/cache.ts';
import { type CommandResult, runOrThrow } from '../../harness/programs/command.ts';
import { copyDependencies, javaArguments, runJava } from '../../harness/programs/java.ts';
import { type Found, java } from '../../harness/programs/toolchains.ts';

const tools = {
  'metadata-quorum': 'org.apache.kafka.tools.MetadataQuorumCommand',
  'reassign-partitions': 'org.apache.kafka.tools.reassign.ReassignPartitionsCommand',
  'leader-election': 'org.apache.kafka.tools.LeaderElectionCommand',
  features: 'org.apache.kafka.tools.FeatureCommand',
  cluster: 'org.apache.kafka.tools.ClusterTool',
  'log-dirs': 'org.apache.kafka.tools.LogDirsCommand',
} as const;

const pom = join(import.meta.dirname, 'pom.xml');

export class Tools {
  /** For files that commands refer to. */
  readonly folder: string = temporaryFolder('tools');
  readonly #shell: string;

  /** Downloads what is needed. */
  static async prepare(): Promise<Found<Tools>> {
    const jars = await java();
    if (!jars.ok) return jars;
    const shell = cacheFolder(`metadata-shell-${fingerprint(pom)}`);
    try {
      await fillOnce(shell, () => copyDependencies(pom, shell));
    } catch (error) {
      return { ok: false, missing: `kafka-metadata-shell: ${String(error)}` };
    }
    return { ok: true, value: new Tools(join(shell, '*')) };
  }

  private constructor(shell: string) {
    this.#shell = shell;
  }

  /** Runs a command. Its arguments are separated by spaces. */
  run(tool: keyof typeof tools, line: string): Promise<CommandResult> {
    const words = line.split(' ').filter((word) => word !== '');
    return runJava(tools[tool], words, { logs: 'nothing' });
  }

  /**
   * The output of the metadata shell. It needs its own JVM, because it does not always exit in a
   * shared one.
   */
  async shell(snapshot: string, line: string): Promise<string> {
    // The shell refuses a directory that a running node has locked.
    const copy = join(temporaryFolder('snapshot'), 'metadata', basename(snapshot));
    cpSync(snapshot, copy);
    const args = ['--snapshot', copy, ...line.split(' ')];
    const java = await javaArguments('org.apache.kafka.shell.MetadataShell', args, this.#shell);
    return (await runOrThrow('java', java)).stdout;
  }

  /** The output of a command, which must succeed. */
  async print(tool: keyof typeof tools, line: string): Promise<string> {
    const { status, stdout, stderr } = await this.run(tool, line);
    if (status === 0) return stdout;
    throw new Error(`${tool} ${line} ended with ${status}: ${stdout}${stderr}`);
  }
}
