/** Creates the operators of one stage, or of all, and finds where rows enter them. */
import type { Dataflow } from '../operators/dataflow.ts';
import type { Emit } from '../operators/operator.ts';
import type { Plan } from '../plan/plan.ts';
import { at, type Scan } from '../plan/relation.ts';
import { picker } from '../values/unrolled.ts';
import type { Row } from '../values/value.ts';
import type { Link, Placed, Route, Stage } from './stages.ts';

export interface Wiring {
  /** By topic. They get the columns of the plan's input. */
  readonly scans: Map<string, Emit[]>;
  /** By the number that a route has. */
  readonly ports: Emit[];
  /** Each emits constant rows, and is to be called once in the life of the view. */
  readonly constants: (() => void)[];
}

/** Without one, rows need no routes. */
interface Section {
  readonly stage: Stage;
  send(route: Route): Emit;
}

/** `output` is only called if the results are computed in this section. */
export function wire(
  plan: Plan,
  result: Link,
  dataflow: Dataflow,
  output: () => Emit,
  section?: Section,
): Wiring {
  const wiring: Wiring = { scans: new Map(), ports: [], constants: [] };
  /** For an operator with state, all that read it so far. */
  const readers = new Map<Placed, Emit[]>();
  const visitInputs = (inputs: readonly Link[], receivers: () => readonly Emit[]): void => {
    for (const [index, input] of inputs.entries()) visit(input, () => at(receivers(), index));
  };
  const visit = ({ from, route }: Link, receiver: () => Emit): void => {
    const { relation, stage, inputs, depth } = from;
    let target = receiver;
    if (route !== undefined && section !== undefined) {
      if (route.stage === section.stage) wiring.ports[route.port] = receiver();
      const { combinedFor } = route;
      target = () =>
        combinedFor ? dataflow.combine(combinedFor, section.send(route)) : section.send(route);
    }
    const isHere = section === undefined || stage === section.stage;
    if (relation.op === 'scan') {
      const { topic } = relation;
      if (isHere)
        wiring.scans.set(topic, [
          ...(wiring.scans.get(topic) ?? []),
          picking(plan, relation, target()),
        ]);
    } else if (relation.op === 'values') {
      if (isHere) wiring.constants.push(emitting(relation.rows, target()));
    } else if (stage === undefined) {
      let receivers: readonly Emit[] | undefined;
      visitInputs(inputs, () => (receivers ??= dataflow.add(relation, depth, target())));
    } else {
      const isFirst = !readers.has(from);
      const all = readers.get(from) ?? [];
      readers.set(from, all);
      if (isHere) all.push(target());
      if (!isFirst) return;
      const takes = section && inputs[0]?.route?.combinedFor ? 'combined rows' : 'rows';
      const receivers = isHere ? dataflow.add(relation, depth, toAll(all), takes) : [];
      visitInputs(inputs, () => receivers);
    }
  };
  visit(result, output);
  return wiring;
}

function toAll(receivers: readonly Emit[]): Emit {
  return (row, weight) => {
    for (const emit of receivers) emit(row, weight);
  };
}

function picking({ inputs }: Plan, { topic, columns }: Scan, emit: Emit): Emit {
  const input = at(
    inputs,
    inputs.findIndex((each) => each.topic === topic),
  );
  const indexes = columns.map(({ name }) => input.columns.findIndex((each) => each.name === name));
  if (indexes.length === input.columns.length && indexes.every((index, at) => index === at))
    return emit;
  const pick = picker(indexes);
  return (row, weight) => emit(pick(row), weight);
}

function emitting(rows: readonly Row[], emit: Emit): () => void {
  return () => {
    for (const row of rows) emit(row, 1);
  };
}
