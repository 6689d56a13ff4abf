/** Which view reads which, as far as the texts of queries tell. The SQL service has the last word. */
import type { ViewResource } from './resources.ts';

/** Comments, and then quoted names, texts and words. A text may name a topic for a table function. */
const TOKENS = /--.*|\/\*[^]*?\*\/|"([^"]*)"|'([^']*)'|([\p{L}\d_]+(?:\.[\p{L}\d_]+)*)|\S/gu;

/** In lower case. Some of them are columns or keywords. */
export function namesIn(query: string): string[] {
  return [...query.matchAll(TOKENS)].flatMap(([all, quoted, text, word]) =>
    /^(--|\/\*)/.test(all)
      ? []
      : (quoted ?? text ?? word ?? all).toLowerCase().replace(/^public\./, ''),
  );
}

/** The topics that a view may write. */
export function topicsOfView(name: string): string[] {
  return [name, `${name}-rejected`];
}

/** A view follows those that it reads, and otherwise keeps its place. */
export function inOrder(views: readonly ViewResource[]): ViewResource[] {
  const left = new Set(
    views.map((view) => {
      const names = namesIn(view.query);
      const tables = names.filter((_, at) => ['from', 'join'].includes(names[at - 1] ?? ''));
      const topics = topicsOfView(view.name.toLowerCase());
      return { view, topics, names: new Set(names), tables: new Set(tables) };
    }),
  );
  const firstFree = (by: 'names' | 'tables') =>
    left
      .values()
      .find((each) =>
        left
          .values()
          .every((other) => other === each || !other.topics.some((name) => each[by].has(name))),
      );
  const ordered: ViewResource[] = [];
  for (;;) {
    // A column with the name of a view can make a cycle that is none.
    const next = firstFree('names') ?? firstFree('tables') ?? left.values().next().value;
    if (next === undefined) return ordered;
    ordered.push(next.view);
    left.delete(next);
  }
}
