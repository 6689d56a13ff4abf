/** Refuses moves that do not fit before any of them has begun, also in front of Apache Kafka's controller. */
import {
  type BalanceMove,
  type BalanceView,
  Room,
  shortageInWords,
} from '@odradek/machines/balance';

/** So many partitions move at a time. */
export const MOVES_AT_ONCE = 10;

export const ROOM_ADVICE =
  'Add a broker or a disk, undo a drain, or lower the retention of large topics. `odradek log dirs` shows what takes the space.';

/** Why the moves do not fit, if so. Each group of moves may use the space that those before it have left. */
export function lackOfRoom(view: BalanceView, moves: readonly BalanceMove[]): string | undefined {
  const room = new Room(view);
  for (let done = 0; done < moves.length; done += MOVES_AT_ONCE) {
    const batch = moves.slice(done, done + MOVES_AT_ONCE);
    for (const { topic, partition, after } of batch) {
      const shortage = room.admit(topic, partition, after);
      if (shortage !== undefined) return shortageInWords(shortage);
    }
    for (const { topic, partition, after } of batch) room.release(topic, partition, after);
  }
  return undefined;
}
