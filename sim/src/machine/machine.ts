/**
 * A simulated machine: a drive and an address, with one process after another. Tests can start,
 * kill and pause the process, and power off the machine.
 */
import type { World } from '@odradek/world';
import { ImmediatePool } from '@odradek/world/immediate-pool';
import { SimulatedDisk } from '../disk/disk.ts';
import { Drive } from '../disk/drive.ts';
import type { Unsynced } from '../disk/operations.ts';
import { SimulatedClock, type Skew } from '../engine/clock.ts';
import { SimulatedProcess } from '../engine/process.ts';
import type { SimulatedRandom } from '../engine/random.ts';
import { SimulatedReport } from '../engine/report.ts';
import type { Fabric } from '../network/fabric.ts';
import { SimulatedNetwork } from '../network/network.ts';
import { SimulatedDescriptors } from './descriptors.ts';

interface SimulatedMachineOptions {
  /** Also its address. */
  readonly name: string;
  readonly fabric: Fabric;
  readonly random: SimulatedRandom;
  readonly skew?: Skew;
  readonly capacityBytes?: number;
}

/** The process's world, with access for tests. */
export interface SimulatedWorld extends World {
  readonly process: SimulatedProcess;
  readonly disk: SimulatedDisk;
  readonly report: SimulatedReport;
  readonly descriptors: SimulatedDescriptors;
}

export class SimulatedMachine {
  readonly name: string;
  readonly skew: Skew;
  readonly drive: Drive;
  /** The limit of open files, connections and listeners. Lowering it closes none, as with `prlimit`. */
  descriptorsMax = Infinity;
  readonly #fabric: Fabric;
  readonly #random: SimulatedRandom;
  #process: SimulatedProcess | undefined;
  #bootCount = 0;

  constructor(options: SimulatedMachineOptions) {
    const { name, fabric, random, skew = { offsetMs: 0, drift: 0 }, capacityBytes } = options;
    this.name = name;
    this.skew = skew;
    this.#fabric = fabric;
    this.#random = random;
    const { trace } = fabric.scheduler;
    this.drive = new Drive({
      random: random.fork('drive'),
      trace: (line) => trace.add(fabric.scheduler.nowMs, name, line),
      ...(capacityBytes === undefined ? {} : { capacityBytes }),
    });
    fabric.addHost(name);
  }

  get isRunning(): boolean {
    return this.#process?.isAlive === true;
  }

  get isPaused(): boolean {
    return this.#process?.isPaused === true;
  }

  /** Starts a process. The disk is as the last process left it. */
  boot(): SimulatedWorld {
    if (this.isRunning) throw new Error(`${this.name} is already running`);
    this.#fabric.setPower(this.name, true);
    this.#bootCount += 1;
    this.#note(`boot ${this.#bootCount}`);
    const process = new SimulatedProcess(this.name, this.#fabric.scheduler);
    this.#process = process;
    const random = this.#random.fork(`boot ${this.#bootCount}`);
    const clock = new SimulatedClock(process, this.skew, random.fork('clock'));
    const descriptors: SimulatedDescriptors = new SimulatedDescriptors({
      max: () => this.descriptorsMax,
      count: () => this.drive.image.openCount + network.descriptorCount,
    });
    const nowMs = (): number => clock.nowMs();
    const disk = new SimulatedDisk({ drive: this.drive, process, nowMs, descriptors });
    const network = new SimulatedNetwork({
      fabric: this.#fabric,
      host: this.name,
      process,
      descriptors,
    });
    return {
      process,
      clock,
      disk,
      network,
      descriptors,
      random: random.fork('random'),
      pool: new ImmediatePool(),
      report: new SimulatedReport(process),
      mark: (name) => {
        if (!process.isAlive) return;
        this.#note(`mark: ${name}`);
        process.scheduler.trace.marks.add(name);
      },
    };
  }

  /** Kills the process. The system closes its connections and keeps its writes. */
  kill(): void {
    if (!this.isRunning) return;
    this.#note('kill');
    this.#process?.die();
    this.drive.crash({ type: 'kill' });
  }

  /** Turns the power off. `unsynced` or the seed decides what happens to unsynced data. */
  powerOff(unsynced?: Unsynced): void {
    this.#note('power off');
    this.#fabric.setPower(this.name, false);
    this.#process?.die();
    this.drive.crash({ type: 'powerOff', ...(unsynced === undefined ? {} : { unsynced }) });
  }

  pause(): void {
    this.#note('pause');
    this.#process?.pause();
  }

  resume(): void {
    this.#note('resume');
    this.#process?.resume();
  }

  #note(what: string): void {
    const { scheduler } = this.#fabric;
    scheduler.trace.add(scheduler.nowMs, this.name, what);
  }
}
