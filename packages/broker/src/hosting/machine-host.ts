/**
 * Runs a machine on a log: loads its state, lets it decide, appends and applies the entries, and answers
 * when they are committed. One timer serves the machine's deadlines.
 *
 * Decisions are based on all earlier entries, committed or not: if committing them fails because of the
 * disk or the leadership, this host ends, and its state with it. An answer that depends on uncommitted
 * entries waits for them, even if the command itself appended nothing.
 */
import type { Decision, Immutable, Machine } from '@odradek/machines';
import { errorCode } from '@odradek/wire/errors';
import type { Clock, Timer } from '@odradek/world';
import { AssertionError } from '@odradek/world/assert';
import { type MachineLog, MachineLogFailure } from './machine-log.ts';
import { OffsetWaiters } from './offset-waiters.ts';

/** With more waiting answers than this, new commands are refused. */
const WAITING_MAX = 10_000;

/** Too many commands wait for their entries to be committed. */
export class MachineBusy extends Error {
  constructor() {
    super(`more than ${WAITING_MAX} commands wait to be committed`);
    this.name = 'MachineBusy';
  }
}

/** Decides from the state what to append and to answer. */
export type Decide<State, Entry, Answer> = (
  state: Immutable<State>,
  nowMs: number,
) => Decision<Entry, Answer>;

interface MachineHostOptions<Entry> {
  /** The time that `decide` and `expire` get. */
  readonly nowMs: () => number;
  readonly clock: Clock;
  /** Called before each entry is applied; not while loading. */
  readonly onApplying?: (entry: Entry) => void;
  /** Called with all entries of a decision after they are applied; not while loading. */
  readonly onApplied?: (entries: readonly Entry[]) => void;
}

export class MachineHost<State, Command, Entry, Reply> {
  readonly #machine: Machine<State, Command, Entry, Reply>;
  #state: State;
  readonly #log: MachineLog<Entry>;
  readonly #options: MachineHostOptions<Entry>;
  readonly #waiting = new OffsetWaiters();
  #failure: MachineLogFailure | undefined;
  /** The first failed assertion. Nothing is decided after it. */
  #assertion: AssertionError | undefined;
  #timer: Timer | undefined;
  #timerMs: number | undefined;

  constructor(
    machine: Machine<State, Command, Entry, Reply>,
    state: State,
    log: MachineLog<Entry>,
    options: MachineHostOptions<Entry>,
  ) {
    this.#machine = machine;
    this.#state = state;
    this.#log = log;
    this.#options = options;
    log.onCommitted = () => this.#waiting.reached(log.committedOffset);
    log.onFailure = (failure) => this.stop(failure);
  }

  /** Call it before the first command. Loading is complete on return unless it returns a promise. */
  load(): Promise<void> | undefined {
    const loading = this.#log.replay((entry, offset) => {
      this.#machine.apply(this.#state, entry, offset);
    });
    if (loading instanceof Promise) return loading.then(() => this.#setTimer());
    this.#setTimer();
    return undefined;
  }

  get state(): Immutable<State> {
    // The compiler cannot infer that `Immutable<State>` is the same object for every `State`.
    return this.#state as Immutable<State>;
  }

  /** Replaces the state by an equal copy, because the previous object is now used elsewhere. */
  replaceState(state: State): void {
    this.#state = state;
  }

  get endOffset(): number {
    return this.#log.endOffset;
  }

  /** Answers when everything that the reply depends on is committed. */
  submit(command: Command): Promise<Reply> {
    return this.propose((state, nowMs) => this.#machine.decide(state, command, nowMs));
  }

  /** Like `submit`, but takes the deciding function itself, so that the answer has its exact type. */
  propose<Answer>(decide: Decide<State, Entry, Answer>): Promise<Answer> {
    return new Promise((resolve, reject) => this.ask(decide, resolve, reject));
  }

  /**
   * Like `propose`, but calls one of the functions once, in the turn in which the answer is committed: a
   * promise would settle after the answers of that turn were sent.
   */
  ask<Answer>(
    decide: Decide<State, Entry, Answer>,
    settle: (answer: Answer) => void,
    reject: (failure: Error) => void,
  ): void {
    const refused = this.#assertion ?? this.#failure ?? this.#busy();
    if (refused !== undefined) {
      reject(refused);
      return;
    }
    let decision: Decision<Entry, Answer>;
    try {
      decision = decide(this.state, this.#options.nowMs());
      this.#append(decision.entries);
    } catch (error) {
      if (error instanceof AssertionError) this.#assertionFailed(error);
      reject(error instanceof Error ? error : new Error(String(error)));
      return;
    }
    // The append itself may have ended the log: raft notices then that it has lost the majority.
    if (this.#failure !== undefined) {
      reject(this.#failure);
      return;
    }
    const { reply } = decision;
    const offset = this.#log.endOffset;
    if (this.#log.committedOffset >= offset) {
      settle(reply);
      return;
    }
    this.#waiting.add(offset, (error) => {
      const failure = this.#failure;
      if (error === errorCode.NONE || failure === undefined) settle(reply);
      else reject(failure);
    });
  }

  /** Refuses further commands; waiting ones are rejected with the failure. */
  stop(failure: MachineLogFailure): void {
    if (this.#failure !== undefined) return;
    this.#failure = failure;
    this.#timer?.cancel();
    this.#waiting.fail(failure.errorCode);
  }

  /**
   * Ends the process, because the state is wrong. The error is thrown outside of the call, since a
   * caller may handle every rejection, for example by trying again later.
   */
  #assertionFailed(error: AssertionError): void {
    this.#timer?.cancel();
    this.#assertion = error;
    this.#options.clock.atEndOfTurn(() => {
      throw error;
    });
  }

  #busy(): MachineBusy | undefined {
    return this.#waiting.count >= WAITING_MAX ? new MachineBusy() : undefined;
  }

  #append(entries: readonly Entry[]): void {
    if (entries.length > 0) {
      let offset = this.#log.endOffset;
      this.#log.append(entries);
      for (const entry of entries) {
        this.#options.onApplying?.(entry);
        this.#machine.apply(this.#state, entry, offset);
        offset++;
      }
      this.#options.onApplied?.(entries);
    }
    this.#setTimer();
  }

  #setTimer(): void {
    const atMs = this.#machine.nextDeadlineMs(this.state);
    if (atMs === this.#timerMs) return;
    this.#timerMs = atMs;
    this.#timer?.cancel();
    this.#timer = undefined;
    if (atMs === undefined) return;
    const delayMs = Math.max(0, atMs - this.#options.nowMs());
    this.#timer = this.#options.clock.after(delayMs, () => this.#expire());
  }

  #expire(): void {
    this.#timer = undefined;
    this.#timerMs = undefined;
    if (this.#failure !== undefined) return;
    try {
      this.#append(this.#machine.expire(this.state, this.#options.nowMs()));
    } catch (error) {
      // `onFailure` was also called, and no caller expects this error.
      if (!(error instanceof MachineLogFailure)) throw error;
    }
  }
}
