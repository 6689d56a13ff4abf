/** Which files a snapshot has. Manifests and their lists never change, so each is read once. */
import { Limiter } from '@odradek/world';
import {
  type Entry,
  type ManifestFile,
  readEntries,
  readList,
  Status,
} from '../format/manifests.ts';
import type { Snapshot } from '../format/metadata.ts';
import type { PartitionValue } from '../format/transforms.ts';
import type { Files } from './files.ts';

/** Without the statistics, which make up most of an entry. */
export interface LiveFile {
  readonly path: string;
  readonly content: number;
  readonly specId: number;
  readonly partition: readonly PartitionValue[];
  readonly rowCount: number;
  readonly size: number;
  readonly sequence: number;
  /** The data file that all positions of a delete file are in, if it says so. */
  readonly target: string | undefined;
  readonly manifestPath: string;
}

const READS_AT_ONCE = 8;

export class Contents {
  readonly #files: Files;
  readonly #lists = new Map<string, readonly ManifestFile[]>();
  readonly #manifests = new Map<string, readonly LiveFile[]>();

  constructor(files: Files) {
    this.#files = files;
  }

  async manifestsOf(snapshot: Snapshot | undefined): Promise<readonly ManifestFile[]> {
    if (snapshot === undefined) return [];
    const path = snapshot['manifest-list'];
    const manifests = this.#lists.get(path) ?? (await readList(await this.#files.read(path)));
    this.#lists.set(path, manifests);
    return manifests;
  }

  async filesOf(manifests: readonly ManifestFile[]): Promise<LiveFile[]> {
    const unknown = manifests.filter((each) => !this.#manifests.has(each.manifest_path));
    await new Limiter(() => READS_AT_ONCE).runEach(unknown, async (manifest) =>
      this.rememberManifest(manifest, await this.entriesOf(manifest)),
    );
    return manifests.flatMap((each) => this.#manifests.get(each.manifest_path) ?? []);
  }

  async entriesOf(manifest: ManifestFile): Promise<Entry[]> {
    return readEntries(await this.#files.read(manifest.manifest_path), manifest);
  }

  rememberList(path: string, manifests: readonly ManifestFile[]): void {
    this.#lists.set(path, manifests);
  }

  rememberManifest(manifest: ManifestFile, entries: readonly Entry[]): void {
    const live = entries
      .filter(({ status }) => status !== Status.deleted)
      .map(({ data_file: file, sequence_number: sequence }) => ({
        path: file.file_path,
        content: file.content,
        specId: manifest.partition_spec_id,
        partition: file.partition,
        rowCount: file.record_count,
        size: file.file_size_in_bytes,
        sequence,
        target: file.referenced_data_file ?? undefined,
        manifestPath: manifest.manifest_path,
      }));
    this.#manifests.set(manifest.manifest_path, live);
  }

  /** Forgets all that these snapshots do not have. */
  retain(snapshots: readonly Snapshot[]): void {
    const lists = new Set(snapshots.map((each) => each['manifest-list']));
    retainKeys(this.#lists, lists);
    const used = this.#lists.values().flatMap((list) => list.map((each) => each.manifest_path));
    retainKeys(this.#manifests, new Set(used));
  }
}

export function retainKeys(cache: Map<string, unknown>, keys: ReadonlySet<string>): void {
  for (const key of cache.keys()) if (!keys.has(key)) cache.delete(key);
}

export function partitionKeyOf(specId: number, partition: readonly PartitionValue[]): string {
  return JSON.stringify([specId, ...partition.map((value) => value === null || String(value))]);
}
