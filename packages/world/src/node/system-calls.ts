/**
 * Calls of Linux that Node has no function for, made through `node:ffi`: to send a part of a file
 * without a copy in this process, to ask whether the system has it in memory, and to lock a file.
 *
 * Node calls its FFI experimental. Where it is absent, switched off or behaves in another way, there
 * are no such calls, and files are read and written instead.
 */
import { closeSync, openSync } from 'node:fs';
import type { Report } from '../report.ts';

export interface SystemCalls {
  /** How many of the first `length` bytes the socket has taken; at most 0 when it takes none. */
  send(socketFd: number, bytes: Uint8Array, length: number): number;
  /** How many bytes the socket has taken, to be sent with what follows; at most 0 when it takes none. */
  sendWithNext(socketFd: number, bytes: Uint8Array): number;
  /** How many bytes of the file the socket has taken; at most 0 when it takes none now. */
  sendFile(socketFd: number, fileFd: number, position: number, length: number): number;
  /** Whether a read from the file at `position` would not have to wait for the disk. */
  isCached(fileFd: number, position: number): boolean;
}

/** `preadv2`: fail instead of waiting for the disk. */
const RWF_NOWAIT = 8;
/** `send`: fail instead of waiting for the socket, and expect more. */
const MSG_DONTWAIT = 0x40;
const MSG_MORE = 0x8000;
const CHECKED_BYTES = 4096;
/** Much more than is needed: V8 may move small buffers. */
const MEMORY_BYTES = 4096;
const SIGNATURES = {
  send: { return: 'int64', arguments: ['int32', 'buffer', 'uint64', 'int32'] },
  sendfile: { return: 'int64', arguments: ['int32', 'int32', 'pointer', 'uint64'] },
  preadv2: { return: 'int64', arguments: ['int32', 'pointer', 'int32', 'int64', 'int32'] },
} as const;
const LOCK_SIGNATURES = {
  fcntl: { return: 'int32', arguments: ['int32', 'int32', 'buffer'] },
} as const;
const F_OFD_GETLK = 36;
const F_OFD_SETLK = 37;
const F_RDLCK = 0;
const F_WRLCK = 1;

const SLOWER =
  'node:ffi is not used on this system: sending records, and on some systems decompressing them, takes more CPU';

let known: SystemCalls | undefined;
let isLoaded = false;
let toldTo: Report | undefined;

/** Whom to tell where there are no such calls. */
export function tellOfSystemCalls(report: Report): void {
  toldTo = report;
}

/** Loaded with the first use. */
export function systemCalls(): SystemCalls | undefined {
  if (isLoaded) return known;
  isLoaded = true;
  try {
    const calls = process.platform === 'linux' ? load() : undefined;
    if (calls !== undefined && isWorking(calls)) known = calls;
    else toldTo?.info(SLOWER, { reason: 'this system or Node lacks the calls' });
  } catch (error) {
    // An older or a restricted Node.
    toldTo?.info(SLOWER, { reason: String(error) });
  }
  return known;
}

/** Locks that last until their descriptor is closed. Each returns false if another has it. */
interface FileLocks {
  file(fd: number): boolean;
  /** Directories take only shared locks, so this looks for another one first. */
  directory(fd: number): boolean;
}

export function loadFileLocks(): FileLocks | undefined {
  // `fcntl` is variadic; these two pass its arguments like those of any function.
  if (process.platform !== 'linux' || !['x64', 'arm64'].includes(process.arch)) return undefined;
  try {
    const ffi = withoutWarning(() => process.getBuiltinModule('node:ffi'));
    if (ffi === undefined) return undefined;
    const { fcntl } = ffi.dlopen(null, LOCK_SIGNATURES).functions;
    /** The type of lock in the result; undefined after a failure. */
    const call = (fd: number, command: number, type = F_WRLCK): number | undefined => {
      // A `struct flock` begins with the type. Zeros in the rest mean the whole file.
      const range = Buffer.alloc(MEMORY_BYTES);
      range.writeInt16LE(type);
      return fcntl(fd, command, range) === 0 ? range.readInt16LE() : undefined;
    };
    const trial = openSync('/dev/null', 'w');
    const isSupported = call(trial, F_OFD_GETLK) !== undefined;
    closeSync(trial);
    if (!isSupported) return undefined;
    return {
      file: (fd) => call(fd, F_OFD_SETLK) !== undefined,
      directory: (fd) => {
        if (call(fd, F_OFD_GETLK) === F_RDLCK) return false;
        call(fd, F_OFD_SETLK, F_RDLCK);
        return true;
      },
    };
  } catch (error) {
    toldTo?.debug('files are locked through SQLite', { reason: String(error) });
    return undefined;
  }
}

function load(): SystemCalls | undefined {
  const ffi = withoutWarning(() => process.getBuiltinModule('node:ffi'));
  if (ffi === undefined) return undefined;
  const { send, sendfile, preadv2 } = ffi.dlopen(null, SIGNATURES).functions;
  // What the calls read and write: the position in the file, a vector of one buffer, and that buffer.
  // It is one piece of memory, held by `sendFile`, so that nothing of it is freed while it is in use.
  const memory = Buffer.allocUnsafeSlow(MEMORY_BYTES);
  const at = ffi.getRawPointer(memory);
  const [vectorAt, bufferAt] = [at + 8n, at + 24n];
  memory.writeBigUInt64LE(bufferAt, 8);
  memory.writeBigUInt64LE(1n, 16);
  return {
    send(socketFd, bytes, length) {
      return Number(send(socketFd, bytes, BigInt(length), MSG_DONTWAIT));
    },
    sendWithNext(socketFd, bytes) {
      return Number(send(socketFd, bytes, BigInt(bytes.length), MSG_DONTWAIT | MSG_MORE));
    },
    sendFile(socketFd, fileFd, position, length) {
      memory.writeBigInt64LE(BigInt(position));
      return Number(sendfile(socketFd, fileFd, at, BigInt(length)));
    },
    isCached(fileFd, position) {
      return preadv2(fileFd, vectorAt, 1, BigInt(position), RWF_NOWAIT) === 1n;
    },
  };
}

/** Node warns of each experimental module on standard error, where no user could do anything about it. */
export function withoutWarning<Result>(task: () => Result): Result {
  const { emitWarning } = process;
  process.emitWarning = () => undefined;
  try {
    return task();
  } finally {
    process.emitWarning = emitWarning;
  }
}

function isWorking(calls: SystemCalls): boolean {
  const [from, to] = [openSync(process.execPath, 'r'), openSync('/dev/null', 'w')];
  try {
    return calls.sendFile(to, from, 0, CHECKED_BYTES) === CHECKED_BYTES && calls.isCached(from, 0);
  } finally {
    closeSync(from);
    closeSync(to);
  }
}
