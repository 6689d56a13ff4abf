/** Creates the operators of one stage, or of all, and finds where rows enter them. */
import type { Dataflow } from '../operators/dataflow.ts';
import type { Emit } from '../operators/operator.ts';
import type { Input, Plan } from '../plan/plan.ts';
import { at, type Scan } from '../plan/relation.ts';
import type { Row } from '../values/value.ts';
import type { Link, Route, Stage } from './stages.ts';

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
  const visit = (
    { from: { relation, stage, inputs }, route }: Link,
    receiver: () => Emit,
  ): void => {
    let target = receiver;
    if (route !== undefined && section !== undefined) {
      if (route.stage === section.stage) wiring.ports[route.port] = receiver();
      target = () => section.send(route);
    }
    const isHere = section === undefined ? stage !== undefined : stage === section.stage;
    if (relation.op === 'scan') {
      const { topic } = relation;
      const input = at(
        plan.inputs.filter((each) => each.topic === topic),
        0,
      );
      if (isHere)
        wiring.scans.set(topic, [
          ...(wiring.scans.get(topic) ?? []),
          picking(relation, input, target()),
        ]);
    } else if (relation.op === 'values') {
      if (isHere) wiring.constants.push(emitting(relation.rows, target()));
    } else {
      let receivers = isHere ? dataflow.add(relation, target()) : undefined;
      for (const [index, input] of inputs.entries())
        visit(input, () => at((receivers ??= dataflow.add(relation, target())), index));
    }
  };
  visit(result, output);
  return wiring;
}

function picking({ columns }: Scan, input: Input, emit: Emit): Emit {
  const indexes = columns.map(({ name }) => input.columns.findIndex((each) => each.name === name));
  if (indexes.length === input.columns.length && indexes.every((index, at) => index === at))
    return emit;
  return (row, weight) =>
    emit(
      indexes.map((index) => row[index] ?? null),
      weight,
    );
}

function emitting(rows: readonly Row[], emit: Emit): () => void {
  return () => {
    for (const row of rows) emit(row, 1);
  };
}
