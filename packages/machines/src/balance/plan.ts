/**
 * What to move so that the load of brokers is even: a bounded list of steps, each with its reason.
 *
 * 1. Brokers that are leaving give away all replicas.
 * 2. For each resource of which a broker has far too much or too little, replicas move and leaders
 * change until the load is well within the tolerance. Each step reduces the total strain.
 *
 * Pure: it only computes. A partition never has two replicas on one broker, nor fewer racks than
 * before; only partitions with all replicas in sync are moved for balance.
 */
import { Board, type Piece, type Spread } from './board.ts';
import { type Load, leaderLoad, type Resource, replicaLoad, resources, sum } from './load.ts';
import type { BalanceView } from './view.ts';
import { amountInWords, bears } from './words.ts';

export interface BalanceMove {
  /** `replica`: records are copied. `leader`: only the order of replicas changes. */
  readonly type: 'replica' | 'leader';
  readonly topic: string;
  readonly partition: number;
  readonly before: readonly number[];
  readonly after: readonly number[];
  /** The bytes to copy. */
  readonly bytes: number;
  readonly reason: string;
}

export interface BalancePlan {
  readonly moves: readonly BalanceMove[];
  /** Whether there is more to do than fits into the plan. */
  readonly isCut: boolean;
  /** Problems that no move can solve. */
  readonly obstacles: readonly string[];
  readonly strainBefore: number;
  readonly strainAfter: number;
}

interface BalanceOptions {
  readonly movesMax: number;
}

/** Smaller gains do not count. */
const GAIN_MIN = 1e-6;
/**
 * Beyond this many partitions on the brokers that could take part in a step, it is made with the most
 * uneven one that has any. Comparing all would block the controller for seconds.
 */
const PARTITIONS_COMPARED_MAX = 5000;
/** In this order: replicas first, since leaders depend on them. */
const order: readonly Resource[] = ['replicas', 'bytes', 'written', 'leaders', 'led'];

interface Step {
  readonly piece: Piece;
  readonly from: number;
  readonly to: number;
  readonly change: number;
}

export function planBalance(view: BalanceView, { movesMax }: BalanceOptions): BalancePlan {
  const plan = new Planner(view, movesMax);
  plan.evacuate();
  plan.level();
  return plan.result();
}

class Planner {
  readonly #board: Board;
  readonly #leaving: ReadonlySet<number>;
  readonly #movesMax: number;
  readonly #moves: BalanceMove[] = [];
  readonly #obstacles = new Set<string>();
  /** Pairs of brokers that had no step, for example because of their racks. Only in a large cluster. */
  readonly #fruitless = new Set<string>();
  #isCut = false;
  #strainBefore = 0;

  constructor(view: BalanceView, movesMax: number) {
    this.#board = new Board(view);
    this.#movesMax = movesMax;
    const leaving = view.brokers.filter(({ standing }) => standing === 'leaving');
    this.#leaving = new Set(leaving.map(({ id }) => id));
  }

  // --- 1. brokers that leave ---

  evacuate(): void {
    for (const id of this.#leaving) {
      for (const piece of [...this.#board.on(id)]) if (!this.#isCut) this.#giveAway(piece, id);
    }
    if (this.#moves.length > 0) this.#board.computeLoads();
    this.#strainBefore = this.#board.loads.strain();
  }

  #giveAway(piece: Piece, from: number): void {
    const { of, replicas } = piece;
    if (of.isMoving) return;
    if (of.leader < 0) {
      this.#obstacles.add(`${of.topic}-${of.partition} has no leader to copy from`);
      return;
    }
    const to = this.#newBrokerFor(piece, from);
    if (to === undefined) {
      this.#obstacles.add(`no broker could take what broker ${from} holds`);
      return;
    }
    if (this.#isFull()) return;
    this.#board.move(piece, from, to);
    this.#note(piece, replicas, `broker ${from} shall hold nothing`);
  }

  /** The broker that gives the most racks, then the most hosts, then the one with the least load. */
  #newBrokerFor(piece: Piece, from: number): number | undefined {
    const { loads } = this.#board;
    const load = loadOf(piece, from);
    let best: { to: number; spread: Spread; strain: number } | undefined;
    for (const to of loads.brokers) {
      if (piece.replicas.includes(to)) continue;
      const spread = this.#board.spreadOf(piece.replicas.map((id) => (id === from ? to : id)));
      const strain = loads.added(to, load);
      const gain =
        best === undefined
          ? 1
          : spread.racks - best.spread.racks ||
            spread.hosts - best.spread.hosts ||
            best.strain - strain;
      if (gain > 0) best = { to, spread, strain };
    }
    return best?.to;
  }

  // --- 2. evenness ---

  level(): void {
    for (const resource of order) {
      if (this.#board.loads.isOut(resource)) this.#level(resource);
    }
  }

  #level(resource: Resource): void {
    const { loads } = this.#board;
    while (!loads.isEven(resource)) {
      const next = this.#betterLeader(resource) ?? this.#betterBroker(resource);
      if (next === undefined) {
        if (loads.isOut(resource)) this.#obstacles.add(this.#stuck(resource));
        return;
      }
      if (this.#isFull()) return;
      this.#take(next.step, resource, next.type);
    }
  }

  #take({ piece, from, to }: Step, resource: Resource, type: BalanceMove['type']): void {
    const { loads } = this.#board;
    const { replicas } = piece;
    const even = amountInWords(resource, loads.mean(resource));
    const reason =
      `broker ${from} ${bears(resource, loads.of(from, resource))}, ` +
      `broker ${to} ${bears(resource, loads.of(to, resource))}; even would be ${even}`;
    if (type === 'leader') this.#board.prefer(piece, to);
    else this.#board.move(piece, from, to);
    this.#note(piece, replicas, reason);
  }

  /** Leadership is the only resource that can move without copying. */
  #betterLeader(resource: Resource): { step: Step; type: 'leader' } | undefined {
    if (resource !== 'leaders' && resource !== 'led') return undefined;
    const step = this.#best('leader', resource, (piece, from, to) => {
      const isPossible = piece.replicas[0] === from && piece.of.isr.includes(to);
      return isPossible ? leaderLoad(piece.of) : undefined;
    });
    return step && { step, type: 'leader' };
  }

  #betterBroker(resource: Resource): { step: Step; type: 'replica' } | undefined {
    const isOfLeaders = resource === 'leaders' || resource === 'led';
    const step = this.#best('replica', resource, (piece, from, to) => {
      if (isOfLeaders && piece.replicas[0] !== from) return undefined;
      return this.#board.mayGo(piece, from, to) ? loadOf(piece, from) : undefined;
    });
    return step && { step, type: 'replica' };
  }

  /** The step that helps the most uneven broker most, and reduces the total strain. */
  #best(
    type: BalanceMove['type'],
    resource: Resource,
    loadOfStep: (piece: Piece, from: number, to: number) => Load | undefined,
  ): Step | undefined {
    const { loads } = this.#board;
    const furthest = loads.furthest(resource);
    if (furthest === undefined) return undefined;
    const mean = loads.mean(resource);
    const others = loads.brokers.filter((id) =>
      furthest.by > 0 ? loads.of(id, resource) < mean : loads.of(id, resource) > mean,
    );
    const distance = (id: number): number => Math.abs(loads.of(id, resource) - mean);
    const partners = others.toSorted((a, b) => distance(b) - distance(a));
    const share = this.#board.pieces.length / loads.brokers.length;
    const isLarge = others.length * share > PARTITIONS_COMPARED_MAX;
    let best: Step | undefined;
    for (const other of isLarge ? partners : others) {
      if (isLarge && best !== undefined) break;
      const [from, to] = furthest.by > 0 ? [furthest.broker, other] : [other, furthest.broker];
      const pair = `${type} ${resource} ${from} ${to}`;
      if (this.#fruitless.has(pair)) continue;
      for (const piece of this.#board.on(from)) {
        if (!this.#board.mayMove(piece)) continue;
        const load = loadOfStep(piece, from, to);
        if (load === undefined || loads.change(from, to, load, resource) > -GAIN_MIN) continue;
        const change = loads.change(from, to, load);
        if (change > -GAIN_MIN) continue;
        const step = { piece, from, to, change };
        if (best === undefined || this.#isBetter(step, best)) best = step;
      }
      if (isLarge && best === undefined) this.#fruitless.add(pair);
    }
    return best;
  }

  /**
   * Of two equally good steps, the one that spreads its topic more, since clients use topics; then the one
   * that copies less; then by name, so that a plan is repeatable.
   */
  #isBetter(step: Step, best: Step): boolean {
    if (Math.abs(step.change - best.change) > GAIN_MIN) return step.change < best.change;
    const spread =
      this.#board.surplus(step.piece, step.from, step.to) -
      this.#board.surplus(best.piece, best.from, best.to);
    if (spread !== 0) return spread > 0;
    const [one, other] = [step.piece.of, best.piece.of];
    if (one.bytes !== other.bytes) return one.bytes < other.bytes;
    if (one.topic !== other.topic) return one.topic < other.topic;
    return one.partition < other.partition;
  }

  #stuck(resource: Resource): string {
    const { loads } = this.#board;
    const { broker, by } = loads.furthest(resource) ?? { broker: -1, by: 0 };
    const amount = bears(resource, loads.mean(resource) + by);
    return `broker ${broker} ${amount}, and no move that is allowed makes that better`;
  }

  #isFull(): boolean {
    if (this.#moves.length >= this.#movesMax) this.#isCut = true;
    return this.#isCut;
  }

  #note({ of, replicas: after }: Piece, before: readonly number[], reason: string): void {
    const { topic, partition } = of;
    // A partition may lose two brokers at once: that is one move.
    const at = this.#moves.findIndex((m) => m.topic === topic && m.partition === partition);
    const known = this.#moves[at];
    const isCopied = after.some((id) => !of.replicas.includes(id));
    const type = isCopied ? 'replica' : 'leader';
    const bytes = of.bytes * after.filter((id) => !of.replicas.includes(id)).length;
    const move = { type, topic, partition, before: known?.before ?? before, after, bytes } as const;
    if (known === undefined) this.#moves.push({ ...move, reason });
    else this.#moves[at] = { ...move, reason: `${known.reason}; ${reason}` };
  }

  result(): BalancePlan {
    return {
      moves: this.#moves,
      isCut: this.#isCut,
      obstacles: [...this.#obstacles],
      strainBefore: this.#strainBefore,
      strainAfter: this.#board.loads.strain(),
    };
  }
}

/** What moves with a replica: also the preferred leadership, if it has that. */
function loadOf({ of, replicas }: Piece, from: number): Load {
  return replicas[0] === from ? sum(replicaLoad(of), leaderLoad(of)) : replicaLoad(of);
}

/** The load of all brokers, for display. */
interface BrokerFigures extends Load {
  readonly broker: number;
}

export function brokerFigures(view: BalanceView): BrokerFigures[] {
  const { loads } = new Board(view);
  return loads.brokers.map((broker) => {
    const figures = { broker, replicas: 0, leaders: 0, bytes: 0, written: 0, led: 0 };
    for (const resource of resources) figures[resource] = loads.of(broker, resource);
    return figures;
  });
}
