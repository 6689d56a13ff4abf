/**
 * The files of one instance: `<stateDir>/<applicationId>/instance-N/<task>/<store>`. Each instance
 * locks the first free N, so several on one machine can share a `stateDir`.
 */
import type { Disk, DiskLock, World } from '@odradek/world';
import { DamagedStoreError } from '../errors.ts';
import type { OpenDatabase } from './database.ts';
import { type Checkpoint, DiskStore } from './disk-store.ts';

interface DirectoryOptions {
  /** The application's directory. */
  readonly path: string;
  readonly openDatabase: OpenDatabase;
  readonly stateBufferBytesMax: number;
  readonly stateCleanupDelayMs: number;
}

const INSTANCE = /^instance-\d+$/;
const TASK = /^\d+_\d+$/;
const UUID = /^[\w-]{22}$/;

export class StateDirectory {
  /** The same after a restart, so that the instance takes over its own tasks and transaction. */
  readonly processId: string;
  readonly #world: World;
  readonly #options: DirectoryOptions;
  readonly #path: string;
  readonly #lock: DiskLock;
  readonly #open = new Set<DiskStore>();
  readonly #unusedSinceMs = new Map<string, number>();

  constructor(world: World, options: DirectoryOptions) {
    this.#world = world;
    this.#options = options;
    const { path, lock } = lockFreeInstance(world.disk, options.path);
    this.#path = path;
    this.#lock = lock;
    this.processId = processIdIn(world, path);
  }

  /** Opens a store. It is empty if its files are damaged, or if `whyUnusable` gives a reason. */
  open(
    task: string,
    name: string,
    whyUnusable: (checkpoint: Checkpoint) => string | undefined,
  ): DiskStore {
    const directory = `${this.#path}/${task}/${fileName(name)}`;
    let reason: string | undefined;
    try {
      const store = this.#openAt(directory);
      reason = store.checkpoint && whyUnusable(store.checkpoint);
      if (reason === undefined) return store;
      this.closeStore(store);
    } catch (error) {
      if (!(error instanceof DamagedStoreError)) throw error;
      reason = error.message;
    }
    this.#world.report.warn('deleting a store to restore it', { task, store: name, reason });
    this.#world.disk.removeDirectory(directory);
    return this.#openAt(directory);
  }

  /** The ids of the tasks that have files here. */
  tasks(): readonly string[] {
    return this.#world.disk.list(this.#path).flatMap(({ name }) => (TASK.test(name) ? name : []));
  }

  closeStore(store: DiskStore): void {
    if (this.#open.delete(store)) store.close();
  }

  /** Frees the largest buffers until all together are within the limit. */
  limitBuffers(): void {
    const tables = Array.from(this.#open).flatMap((store) => Array.from(store.tables));
    let bytes = tables.reduce((sum, { bufferBytes }) => sum + bufferBytes, 0);
    for (const table of tables.sort((a, b) => b.bufferBytes - a.bufferBytes)) {
      if (bytes <= this.#options.stateBufferBytesMax) return;
      bytes -= table.bufferBytes;
      table.evict();
      bytes += table.bufferBytes;
    }
  }

  /** Deletes the state of tasks that have been elsewhere for `stateCleanupDelayMs`. */
  removeUnused(isAssigned: (task: string) => boolean): void {
    const { disk, clock } = this.#world;
    const nowMs = clock.monotonicMs();
    for (const { name } of disk.list(this.#path)) {
      const sinceMs = this.#unusedSinceMs.get(name) ?? nowMs;
      this.#unusedSinceMs.delete(name);
      if (!TASK.test(name) || isAssigned(name)) continue;
      if (nowMs - sinceMs < this.#options.stateCleanupDelayMs)
        this.#unusedSinceMs.set(name, sinceMs);
      else disk.removeDirectory(`${this.#path}/${name}`);
    }
  }

  close(): void {
    for (const store of this.#open) this.closeStore(store);
    this.#lock.release();
  }

  #openAt(directory: string): DiskStore {
    this.#world.disk.makeDirectory(directory);
    const database = this.#options.openDatabase(directory);
    try {
      const store = new DiskStore(directory, database);
      this.#open.add(store);
      return store;
    } catch (error) {
      database.close();
      throw error;
    }
  }
}

/** Deletes the state of all instances in an application's directory that are not running. */
export function removeStoppedInstances(disk: Disk, path: string): void {
  if (disk.status(path) === undefined) return;
  for (const { name } of disk.list(path)) {
    const lock = INSTANCE.test(name) ? disk.lock(`${path}/${name}.lock`) : undefined;
    if (lock === undefined) continue;
    try {
      disk.removeDirectory(`${path}/${name}`);
    } finally {
      lock.release();
    }
  }
}

function lockFreeInstance(disk: Disk, parent: string): { path: string; lock: DiskLock } {
  disk.makeDirectory(parent);
  for (let number = 0; ; number++) {
    const path = `${parent}/instance-${number}`;
    const lock = disk.lock(`${path}.lock`);
    if (lock !== undefined) return { path, lock };
  }
}

function processIdIn({ disk, random }: World, directory: string): string {
  disk.makeDirectory(directory);
  const path = `${directory}/process-id`;
  const saved = new TextDecoder().decode(disk.readFile(path));
  if (UUID.test(saved)) return saved;
  const id = random.uuid();
  disk.replaceFile(path, Buffer.from(id));
  return id;
}

/** A name such as `..` or `a/b` must not lead out of its directory. */
export function fileName(name: string): string {
  return encodeURIComponent(name).replace(/^\./, '%2E');
}
