/** Checks that records have types. With `any`, this would compile. */
import type { Acknowledgement, ConsumerRecord } from '@odradek/client';

type Known<Type> = 0 extends 1 & Type ? never : Type;

export function lengthOf(value: Known<ConsumerRecord['value']>): number {
  return value === null ? 0 : value.readUInt8(0);
}

export function next(offset: Known<Acknowledgement['offset']>): number {
  return offset + 1;
}
