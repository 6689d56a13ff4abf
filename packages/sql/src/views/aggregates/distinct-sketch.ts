/**
 * HyperLogLog, with the estimator of Otmar Ertl's "New cardinality estimation algorithms for HyperLogLog sketches".
 * Its standard error is 1.04 / sqrt(REGISTER_COUNT). A state has the sorted hashes while they are few, and the
 * registers afterwards, so it follows from the set of values alone. It cannot take a row back.
 */
import { assert } from '@odradek/world/assert';
import type { SqlType } from '../../model/types.ts';
import { valueKey } from '../state/key-format.ts';
import { hashOfBytes } from '../values/hash.ts';
import type { Running } from './aggregate-function.ts';

const REGISTER_COUNT = 4096;
/** They take about as many bytes as the registers. */
const HASHES_MAX = 500;
/** The bits of a hash that do not choose its register. */
const RANK_BITS = 40;

export function distinctSketch(column: number, input: SqlType): Running {
  return {
    type: 'running',
    initial: () => [],
    add(state, row, weight) {
      assert(weight > 0, 'a sketch only gets new rows');
      const value = row[column] ?? null;
      if (value !== null) addHash(state as number[], hashOfBytes(valueKey(value, input)));
    },
    merge: (state, other) => merge(state as number[], other as readonly number[]),
    result: (state) =>
      hasRegisters(state) ? estimateOf(state as readonly number[]) : state.length,
  };
}

function hasRegisters(state: readonly unknown[]): boolean {
  return state.length === REGISTER_COUNT;
}

function addHash(state: number[], hash: number): void {
  if (hasRegisters(state)) return raise(state, hash % REGISTER_COUNT, rankOf(hash));
  let low = 0;
  for (let high = state.length; low < high;) {
    const middle = (low + high) >>> 1;
    if ((state[middle] ?? 0) < hash) low = middle + 1;
    else high = middle;
  }
  if (state[low] !== hash) state.splice(low, 0, hash);
  if (state.length > HASHES_MAX) toRegisters(state);
}

function merge(state: number[], other: readonly number[]): void {
  if (!hasRegisters(other)) {
    for (const hash of other) addHash(state, hash);
    return;
  }
  if (!hasRegisters(state)) toRegisters(state);
  for (let index = 0; index < REGISTER_COUNT; index++) raise(state, index, other[index] ?? 0);
}

function toRegisters(state: number[]): void {
  const hashes = state.splice(0);
  while (state.length < REGISTER_COUNT) state.push(0);
  for (const hash of hashes) addHash(state, hash);
}

function raise(registers: number[], index: number, rank: number): void {
  if (rank > (registers[index] ?? 0)) registers[index] = rank;
}

/** The position of its first bit that is set, from 1. */
function rankOf(hash: number): number {
  const first = Math.floor(hash / 2 ** 20);
  if (first !== 0) return Math.clz32(first) + 1;
  return Math.clz32(Math.floor(hash / REGISTER_COUNT)) + RANK_BITS - 31;
}

function estimateOf(registers: readonly number[]): number {
  let sum = 0;
  let emptyCount = 0;
  for (const rank of registers)
    if (rank === 0) emptyCount++;
    else sum += 2 ** -rank;
  sum += REGISTER_COUNT * sigma(emptyCount / REGISTER_COUNT);
  return Math.round(REGISTER_COUNT ** 2 / (2 * Math.LN2 * sum));
}

/** What the empty registers add, for their share below 1. */
function sigma(share: number): number {
  let sum = share;
  for (let power = share * share, factor = 1; power > 0; power *= power, factor *= 2)
    sum += power * factor;
  return sum;
}
