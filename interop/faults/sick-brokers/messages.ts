/** What the suite tells a scene, and what the scene reports, as a line of JSON each. */
import type { ClientName } from './applications.ts';
import type { StageOptions } from './stage.ts';

export interface Order extends Pick<StageOptions, 'kind' | 'commands' | 'library'> {
  readonly network: string;
  readonly part:
    | { readonly type: 'load'; readonly minutes: number }
    /** The sick node is the one whose id is `shift` after that of the active controller. */
    | { readonly type: 'sickness'; readonly name: string; readonly shift: number };
}

export type Message =
  | { readonly type: 'note'; readonly text: string }
  | { readonly type: 'check'; readonly name: string; readonly failure?: string }
  /** A piece of a cell of the table. */
  | { readonly type: 'cell'; readonly client: ClientName; readonly text: string }
  /** From now on, other work on the machine does not change the figures. */
  | { readonly type: 'measured' };

export function report(message: Message): void {
  console.log(JSON.stringify(message));
}

export function note(text: string): void {
  report({ type: 'note', text });
}

/** A check fails by throwing. */
export async function check(name: string, body: () => unknown): Promise<void> {
  try {
    await body();
    report({ type: 'check', name });
  } catch (error) {
    const failure = error instanceof Error ? error.message : String(error);
    report({ type: 'check', name, failure });
  }
}
