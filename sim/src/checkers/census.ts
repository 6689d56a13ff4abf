/**
 * Counts everything that this process keeps, without knowing any of it: objects by their class or
 * fields, functions by name, and the sizes of collections and buffers by the field that holds them.
 */
import { HeapGraph, type Reference } from '../../heap/heap-graph.ts';

const collections: ReadonlySet<string> = new Set(['Map', 'Set', 'Array']);
/** These take the name of what holds them. */
const unnamed = /^(Map|Set|Array|Buffer|ArrayBuffer|\w+\d+Array|system \/ .*|\(.*\)|)$/;
/** A compiler thread holds the closures that it works on, and so all that they held, for as long as it takes. */
const compilerRoots: ReadonlySet<string> = new Set(['(Handle scope)', '(Identity map)']);
/** The stack may hold a collection for a moment. That neither keeps it nor names it. */
const STACK_ROOTS = '(Stack roots)';
/** What V8 may give an array of a few elements. */
const SPARE_ROOM = 32;
/** Enough to recognise a plain object. */
const FIELDS_NAMED_MAX = 3;

/** What is only reachable through an instance of an `opaque` class is left out. */
export async function takeCensus(opaque: readonly string[]): Promise<Map<string, number>> {
  const heap = await HeapGraph.take();
  const figures = new Map<string, number>();
  const add = (name: string, count: number): void =>
    void figures.set(name, (figures.get(name) ?? 0) + count);
  // Breadth first, so that a collection is named by its nearest holder.
  const holders = new Map<number, string>([[0, 'the process']]);
  for (const [object, holder] of holders) {
    const [type, name] = [heap.typeOf(object), heap.nameOf(object)];
    if (type.endsWith('string')) add('bytes of text', heap.bytesOf(object));
    if (isLeftOut(type, name, opaque)) continue;
    if (type === 'object') add('objects', 1);
    const references = heap.referencesOf(object).filter((each) => each.type !== 'weak');
    const label = labelOf(type, name, references);
    if (label !== undefined) add(label, 1);
    else if (type === 'object' && collections.has(name))
      add(`entries of ${holder}`, sizeOf(heap, name, references));
    else if (name === 'system / JSArrayBufferData') add('bytes of buffers', heap.bytesOf(object));
    const isPassing = type === 'synthetic' && name === STACK_ROOTS;
    for (const { type: how, name: field, to } of references) {
      if (holders.has(to) || (isPassing && collections.has(heap.nameOf(to)))) continue;
      if (how === 'context') holders.set(to, `the variable ${field}`);
      else if (label !== undefined && how === 'property') holders.set(to, `${label}.${field}`);
      else holders.set(to, holder);
    }
  }
  return figures;
}

function isLeftOut(type: string, name: string, opaque: readonly string[]): boolean {
  if (type === 'synthetic') return compilerRoots.has(name);
  return type === 'code' || (type === 'object' && opaque.includes(name));
}

function labelOf(type: string, name: string, references: readonly Reference[]): string | undefined {
  if (type === 'closure') return `${name || 'function'}()`;
  if (type !== 'object' || unnamed.test(name)) return undefined;
  if (name !== 'Object') return name;
  const fields = references.filter((each) => each.type === 'property' && each.name !== '__proto__');
  return `{${fields
    .slice(0, FIELDS_NAMED_MAX)
    .map((each) => each.name)
    .join(', ')}}`;
}

function sizeOf(heap: HeapGraph, name: string, references: readonly Reference[]): number {
  if (name === 'Array') {
    const count = references.filter(({ type }) => type === 'element').length;
    const store = references.find((each) => each.name === 'elements');
    if (count > 0 || store === undefined) return count;
    // Numbers are no references, so only the room for them is known.
    return Math.max(0, Math.floor(heap.bytesOf(store.to) / 8) - SPARE_ROOM);
  }
  const table = references.find((each) => each.name === 'table');
  const slots = table === undefined ? [] : heap.referencesOf(table.to);
  // The table's bookkeeping makes this an estimate, which rises with the size.
  return Math.round(slots.length / (name === 'Map' ? 2 : 1));
}
