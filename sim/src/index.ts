export { CLIENT_PORT, CLUSTER_ID, CONTROLLER_PORT, SimulatedNode } from './cluster/node.ts';
export { SimulatedDisk, type SimulatedDiskOptions } from './disk/disk.ts';
export {
  type DiskCall,
  type DiskCallType,
  type DiskDelay,
  Drive,
  type DriveOptions,
} from './disk/drive.ts';
export { DiskImage } from './disk/image.ts';
export {
  type Crash,
  type DiskOperation,
  printedOperation,
  type Unsynced,
} from './disk/operations.ts';
export { DiskRecording, type RecordedMoment } from './disk/recording.ts';
export { EPOCH_MS, SimulatedClock, type Skew } from './engine/clock.ts';
export { SimulatedProcess } from './engine/process.ts';
export { SimulatedRandom } from './engine/random.ts';
export { type ReportedLine, SimulatedReport } from './engine/report.ts';
export { type RunEnd, type RunOptions, type Scheduled, Scheduler } from './engine/scheduler.ts';
export { Trace, type TraceOptions } from './engine/trace.ts';
export { SimulatedMachine, type SimulatedWorld } from './machine/machine.ts';
export { type MachineOptions, Simulation, type SimulationOptions } from './machine/simulation.ts';
export { Fabric, type LinkSpeed } from './network/fabric.ts';
export { SimulatedNetwork } from './network/network.ts';
