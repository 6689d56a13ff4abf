/**
 * Lets a view follow a wider type. When a value no longer fits, the service runs the view's statement again for its owner.
 * If more would change than the width of types, the view stays failed, and its error tells the owner what to do.
 */
import { planOf, type StoredView, versionIdOf } from '../catalog/stored-view.ts';
import { sqlErrorOf } from '../model/failure.ts';
import { type ServiceParts, Statement } from './statement.ts';

export class Widening {
  readonly #parts: ServiceParts;
  /** By the name of a view, the failure for which it was last tried. */
  readonly #tried = new Map<string, string>();
  #last: Promise<void> = Promise.resolve();

  constructor(parts: ServiceParts) {
    this.#parts = parts;
  }

  /** Takes one view at a time, so that users' queries keep their engines. */
  onCatalogChange(): void {
    const { views } = this.#parts.catalog.known;
    for (const name of this.#tried.keys()) if (!views.has(name)) this.#tried.delete(name);
    for (const view of views.values()) {
      const { name, current, phase } = view;
      if (current.problem?.code !== 'view.value-misfit' || phase.type !== 'steady') continue;
      const failure = `${versionIdOf(current)} ${current.problem.atMs}`;
      if (this.#tried.get(name) === failure) continue;
      this.#tried.set(name, failure);
      this.#last = this.#last.then(() => this.#widen(view));
    }
  }

  async #widen({ name, current }: StoredView): Promise<void> {
    const { report, stopping } = this.#parts;
    const plan = planOf(current);
    // Types that come from a sample stay as they are.
    if (!plan?.inputs.some(({ key, value }) => key.schemas ?? value.schemas)) return;
    const statement = new Statement(this.#parts, {
      goal: 'rows',
      statement: current.statement.replace(/^CREATE/, 'CREATE OR REPLACE'),
      timeZone: plan.timeZone,
      visitor: { login: undefined, address: '', database: current.database },
      widened: current,
    });
    try {
      await Array.fromAsync(statement.outputs());
      report.info('a view has taken the wider types of its inputs', { view: name });
    } catch (error) {
      if (stopping.aborted) return;
      const reason = sqlErrorOf(error).message;
      report.info('a view cannot take the types of its inputs by itself', { view: name, reason });
    }
  }
}
