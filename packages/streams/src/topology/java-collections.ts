/**
 * The iteration order of Java's hash tables and trees. The description of a topology depends on it,
 * and tools and tests compare that text.
 *
 * Spec: java.util.HashMap (doubles at a load of 0.75; insertion order within a bucket),
 * java.util.TreeMap (a red-black tree).
 */
import { javaStringHash } from '@odradek/wire/records';

const TABLE_SIZE_MIN = 16;
const LOAD_MAX = 0.75;

/** The order of a `HashSet` whose strings were added one by one. */
export function hashOrder(texts: Iterable<string>): string[] {
  const distinct = Array.from(new Set(texts));
  let size = TABLE_SIZE_MIN;
  while (distinct.length > size * LOAD_MAX) size *= 2;
  return inBuckets(distinct, size, javaStringHash);
}

/** The order of a `HashSet` that was copied from another collection. */
export function copiedHashOrder(texts: readonly string[]): string[] {
  return inBuckets(texts, sizeFor(texts.length), javaStringHash);
}

/** The same for a set of sets. */
export function copiedHashOrderOfSets(sets: readonly (readonly string[])[]): (readonly string[])[] {
  const hashOf = (texts: readonly string[]): number =>
    texts.reduce((sum, text) => (sum + javaStringHash(text)) | 0, 0);
  return inBuckets(sets, sizeFor(sets.length), hashOf);
}

function sizeFor(count: number): number {
  const needed = Math.max(Math.floor(count / LOAD_MAX) + 1, TABLE_SIZE_MIN);
  let size = TABLE_SIZE_MIN;
  while (size < needed) size *= 2;
  return size;
}

function inBuckets<Item>(
  items: readonly Item[],
  size: number,
  hashOf: (item: Item) => number,
): Item[] {
  const bucketOf = (item: Item): number => {
    const hash = hashOf(item);
    return (hash ^ (hash >>> 16)) & (size - 1);
  };
  return items.toSorted((a, b) => bucketOf(a) - bucketOf(b));
}

interface Leaf<Item> {
  readonly item: Item;
  left: Leaf<Item> | undefined;
  right: Leaf<Item> | undefined;
  parent: Leaf<Item> | undefined;
  isRed: boolean;
}

/**
 * A `TreeSet`. Sort keys may change while items are in it, and the order then depends on the shape
 * of the tree, so a sorted list cannot replace it.
 */
export class TreeSet<Item> {
  readonly #compare: (a: Item, b: Item) => number;
  #root: Leaf<Item> | undefined;

  constructor(compare: (a: Item, b: Item) => number) {
    this.#compare = compare;
  }

  add(item: Item): void {
    let parent: Leaf<Item> | undefined;
    let order = 0;
    for (let at = this.#root; at !== undefined; at = order < 0 ? at.left : at.right) {
      parent = at;
      order = this.#compare(item, at.item);
      if (order === 0) return;
    }
    const leaf = { item, left: undefined, right: undefined, parent, isRed: true };
    if (parent === undefined) this.#root = leaf;
    else if (order < 0) parent.left = leaf;
    else parent.right = leaf;
    this.#balance(leaf);
  }

  *[Symbol.iterator](): Generator<Item, void, undefined> {
    yield* inOrder(this.#root);
  }

  #balance(added: Leaf<Item>): void {
    let leaf = added;
    for (;;) {
      const { parent } = leaf;
      const above = parent?.parent;
      if (parent === undefined || above === undefined || !parent.isRed) break;
      const isLeft = above.left === parent;
      const uncle = isLeft ? above.right : above.left;
      if (uncle?.isRed === true) {
        parent.isRed = false;
        uncle.isRed = false;
        above.isRed = true;
        leaf = above;
        continue;
      }
      const isInner = isLeft ? parent.right === leaf : parent.left === leaf;
      if (isInner) {
        this.#rotate(parent, isLeft ? 'left' : 'right');
        leaf = parent;
      }
      if (leaf.parent !== undefined) leaf.parent.isRed = false;
      above.isRed = true;
      this.#rotate(above, isLeft ? 'right' : 'left');
    }
    if (this.#root !== undefined) this.#root.isRed = false;
  }

  #rotate(leaf: Leaf<Item>, to: 'left' | 'right'): void {
    const from = to === 'left' ? 'right' : 'left';
    const child = leaf[from];
    if (child === undefined) return;
    const { parent } = leaf;
    leaf[from] = child[to];
    const moved = leaf[from];
    if (moved !== undefined) moved.parent = leaf;
    child.parent = parent;
    if (parent === undefined) this.#root = child;
    else if (parent.left === leaf) parent.left = child;
    else parent.right = child;
    child[to] = leaf;
    leaf.parent = child;
  }
}

function* inOrder<Item>(leaf: Leaf<Item> | undefined): Generator<Item, void, undefined> {
  if (leaf === undefined) return;
  yield* inOrder(leaf.left);
  yield leaf.item;
  yield* inOrder(leaf.right);
}
