/** Runs an operation of `@odradek/operations` for a command, and prints its events. */
import type { Admin } from '@odradek/client';
import type {
  ClusterContext,
  Context as OperationContext,
  OperationEvent,
  RecordProgress,
} from '@odradek/operations/context';
import { nodeWorld } from '@odradek/world/node';
import { directoryMovesTable, movesTable } from '../balance/show.ts';
import type { Context } from '../process/context.ts';
import { CommandFailure } from '../process/failure.ts';
import { Progress } from '../process/progress.ts';

type Moved = Extract<OperationEvent, { type: 'moved' }>;

/** The time for removing throttles after an interruption. */
const THROTTLE_ENDING_MS = 5000;
const moveTexts = {
  brokers: {
    done: 'partitions moved',
    advice: '`odradek reassign --list` shows them, and `odradek reassign --cancel` stops them.',
  },
  directories: {
    done: 'replicas moved between log directories',
    advice: '`odradek log dirs` shows them.',
  },
};

/** After an interruption during moves, it says what goes on. */
export async function operate<Result>(
  admin: Admin,
  context: Context,
  task: (operation: ClusterContext) => Promise<Result>,
): Promise<Result> {
  const printer = new EventPrinter(context);
  try {
    return await task({ ...printer.operation, admin });
  } catch (error) {
    if (!context.signal.aborted || printer.moving === undefined) throw error;
    throw new CommandFailure(
      "interrupted: the partitions that had started go on moving, without this command's throttle",
      moveTexts[printer.moving].advice,
    );
  } finally {
    printer.line.end();
  }
}

/** For an operation without a cluster. */
export function operationContextOf(context: Context): OperationContext {
  return new EventPrinter(context).operation;
}

export function progressText({ partitions, total, bytes }: RecordProgress): string {
  return `${partitions} of ${total} partitions, ${(bytes / 1e6).toFixed(1)} MB`;
}

class EventPrinter {
  readonly operation: OperationContext;
  readonly line = new Progress();
  moving: Moved['between'] | undefined;
  readonly #context: Context;

  constructor(context: Context) {
    this.#context = context;
    const onEvent = (event: OperationEvent): void => this.#print(event);
    this.operation = { world: nodeWorld(), signal: context.signal, onEvent };
  }

  #print(event: OperationEvent): void {
    const context = this.#context;
    if (event.type !== 'moved') this.line.end();
    switch (event.type) {
      case 'warning':
        return context.printError(`warning: ${event.message}`);
      case 'waiting':
        return context.printError(`waiting: ${event.reason}`);
      case 'catching-up':
        return context.printError(`catching up: ${event.reason}`);
      case 'progress':
        return context.printError(`${event.activity} ${progressText(event)}`);
      case 'moves-planned':
        return context.print(movesTable(event.moves));
      case 'directory-moves-planned':
        return context.print(directoryMovesTable(event.moves));
      case 'moved':
        return this.#printMoved(event);
      case 'plan-outdated':
        this.moving = undefined;
        return context.printError(
          'Partitions have changed meanwhile, so the rest is planned again.',
        );
      case 'applied':
        return context.print(`applied: ${event.title}`);
    }
  }

  #printMoved({ between, count, total }: Moved): void {
    if (count === 0) this.#context.interruption.allowEnding(THROTTLE_ENDING_MS);
    this.moving = count < total ? between : undefined;
    if (count < total) return this.line.update(() => `${count} of ${total} moved`);
    this.line.end();
    this.#context.printError(`${total} ${moveTexts[between].done}`);
  }
}
