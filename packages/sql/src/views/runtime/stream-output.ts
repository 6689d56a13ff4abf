/** Writes the rows of a stream, which are never taken back. */
import type { Buffer } from 'node:buffer';
import { assert } from '@odradek/world/assert';
import { type Context, type Emit, skip } from '../operators/operator.ts';
import { filter, project } from '../operators/stateless.ts';
import type { Plan } from '../plan/plan.ts';
import { picker } from '../values/unrolled.ts';
import type { Encoder, Write } from './table-output.ts';

export function streamOutput(plan: Plan, context: Context, encoder: Encoder, write: Write): Emit {
  const keyOf = picker(plan.output.key);
  return asOutput(plan, context, (row, weight) => {
    assert(weight > 0, 'a stream only gets new rows');
    let key: Buffer | null;
    let value: Buffer;
    try {
      key = plan.output.key.length === 0 ? null : encoder.key(keyOf(row), 0);
      value = encoder.value(row);
    } catch (error) {
      return skip(context, error, weight);
    }
    for (let copy = 0; copy < weight; copy++) write(key, value);
  });
}

/** Turns rows of the plan's relation into those of its output. */
export function asOutput({ relation: input, output }: Plan, context: Context, emit: Emit): Emit {
  const { conditions, values: columns } = output;
  const values = project({ op: 'project', input, columns }, context, emit);
  return conditions.length === 0
    ? values
    : filter({ op: 'filter', input, conditions }, context, values);
}
