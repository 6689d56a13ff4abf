/**
 * The disks of the controllers: formatting them, and knowing when one may lose its metadata. Raft
 * only keeps what a majority keeps. Spec: KIP-595, KIP-853.
 */
import { runStorageTool } from '@odradek/broker/testing/metadata';
import { intactBatches, METADATA_LOG } from '../checkers/stored-batches.ts';
import { CLUSTER_ID, CONTROLLER_PORT, DATA, type SimulatedNode } from '../cluster/node.ts';
import type { DiskImage } from '../disk/image.ts';
import type { SimulatedRandom } from '../engine/random.ts';
import type { SimulatedWorld } from '../machine/machine.ts';
import { Simulation } from '../machine/simulation.ts';
import type { Problem, Site } from './site.ts';

const SETTINGS_FILE = '/server.properties';

export class Voters {
  readonly #site: Site;
  readonly #nodes: readonly SimulatedNode[];
  readonly #areInLog: boolean;
  readonly #random: SimulatedRandom;
  /** Voters that lost metadata, and were not yet seen to have caught up. */
  readonly #behind = new Set<SimulatedNode>();

  constructor(site: Site, { areInLog }: { readonly areInLog: boolean }) {
    this.#site = site;
    this.#nodes = site.cluster.nodes.filter(({ isController }) => isController);
    this.#areInLog = areInLog;
    this.#random = site.cluster.simulation.random.fork('voters');
  }

  /** Formats a new cluster. Fixed voters do that by themselves. */
  format(): void {
    if (!this.#areInLog) return;
    const all = this.#nodes
      .map(({ id, name }) => `${id}@${name}:${CONTROLLER_PORT}:${this.#random.uuid()}`)
      .join();
    for (const node of this.#nodes)
      node.machine.drive.replace(this.emptyDisk(node, ['--initial-controllers', all]));
    this.#site.reached('voters in the log', all);
  }

  emptyDisk(
    node: SimulatedNode,
    flags: readonly string[] = ['--no-initial-controllers'],
  ): DiskImage {
    const world = new Simulation({ seed: this.#random.integer(2 ** 31) }).machine(node.name).boot();
    for (const path of node.settings.get('log.dirs')?.split(',') ?? [DATA])
      world.disk.makeDirectory(path);
    if (this.#areInLog && node.isController) this.#runFormat(world, node, flags);
    return world.disk.drive.image;
  }

  /** For a stopped node that has kept its other disk. */
  formatEmptyDisk(node: SimulatedNode): void {
    const flags = this.#areInLog && node.isController ? ['--no-initial-controllers'] : [];
    node.machine.drive.failWhen = undefined;
    this.#runFormat(node.machine.boot(), node, [...flags, '--ignore-formatted']);
    node.machine.kill();
  }

  #runFormat(world: SimulatedWorld, node: SimulatedNode, flags: readonly string[]): void {
    const settings = Array.from(node.settings, (pair) => pair.join('=')).join('\n');
    world.disk.replaceFile(SETTINGS_FILE, Buffer.from(settings));
    runStorageTool(world, ['format', '-t', CLUSTER_ID, '-c', SETTINGS_FILE, ...flags], {
      print: () => undefined,
      printError: (line) => {
        throw new Error(`formatting ${node.name}: ${line}`);
      },
    });
  }

  /** Whether a majority without this node has logs that are at least as recent as its own. */
  canLoseMetadata(node: SimulatedNode): boolean {
    if (!node.isController) return true;
    const own = endOf(node);
    const current = this.#nodes.filter((other) => {
      if (other === node) return false;
      const { leaderEpoch, endOffset } = endOf(other);
      return leaderEpoch === own.leaderEpoch
        ? endOffset >= own.endOffset
        : leaderEpoch > own.leaderEpoch;
    });
    return current.length > this.#nodes.length / 2;
  }

  lostMetadata(node: SimulatedNode): void {
    if (node.isController) this.#behind.add(node);
  }

  async untilCaughtUp(): Promise<void> {
    for (const node of this.#behind) {
      await this.#site.until('voters catch up', () => this.#lag(node));
      this.#behind.delete(node);
    }
  }

  #lag(node: SimulatedNode): Problem {
    const leader = this.#site.controller;
    if (leader === undefined) return 'no active controller';
    const own = node.insides?.metadata;
    if (own === undefined || node.state !== 'up') return `${node.name} is ${node.state}`;
    if (own.quorum.epoch !== leader.quorum.epoch || own.appliedOffset !== leader.endOffset) {
      return `${node.name} has applied ${own.appliedOffset} of ${leader.endOffset}`;
    }
    if (!this.#areInLog) return undefined;
    const voter = leader.quorum.voters.withId(node.id);
    return voter?.directoryId === directoryIdOf(node)
      ? undefined
      : `${node.name} is no voter with its new directory`;
  }
}

function endOf({ machine }: SimulatedNode): { leaderEpoch: number; endOffset: number } {
  return (
    intactBatches(machine.drive.image, METADATA_LOG).at(-1) ?? { leaderEpoch: 0, endOffset: 0 }
  );
}

function directoryIdOf({ machine }: SimulatedNode): string {
  const entry = machine.drive.image.tree.find(`${DATA}/meta.properties`);
  const text = entry?.type === 'file' ? Buffer.from(entry.file.current.toBytes()).toString() : '';
  return /^directory\.id=(.*)$/m.exec(text)?.[1] ?? '';
}
