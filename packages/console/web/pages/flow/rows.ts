/** Places the boxes of the map, so that most lines run straight. */
interface Linked {
  readonly topics: readonly string[];
}

/**
 * The row of each box. Each begins beside its first topic, and a topic with several sources or readers
 * pushes the next one down.
 */
export function rowsOf<Box extends Linked>(
  topics: readonly string[],
  sides: readonly (readonly Box[])[],
  topicsOf = (box: Box): readonly string[] => box.topics,
) {
  const topicRows = new Map<string, number>();
  const boxRows = new Map<Box, number>();
  let row = 0;
  for (const topic of topics) {
    topicRows.set(topic, row);
    const heights = sides.map((side) => {
      const own = side.filter((box) => !boxRows.has(box) && topicsOf(box).includes(topic));
      for (const [index, box] of own.entries()) boxRows.set(box, row + index);
      return own.length;
    });
    row += Math.max(1, ...heights);
  }
  return { topicRows, boxRows, rowCount: row };
}
