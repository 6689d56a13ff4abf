/**
 * Delays answers that would name a leader that has probably failed, until the next leader is known.
 * `replicas/lost-leaders.ts` explains why, and for how long at most.
 */
import type { Clock } from '@odradek/world';
import { Later } from '../hosting/later.ts';
import type { LostLeaders } from '../replicas/lost-leaders.ts';
import type { ConnectionState } from '../requests/request-context.ts';

/** A client sends its first Metadata requests within this time. */
const REFRESH_AFTER_MS = 1000;
/** A dying process closes its connections one after the other, up to 3 ms apart on a busy machine. */
const NOTICE_MS = 10;

/** What `begin` answers, now or as soon as it is not `isInVain`. */
export function whenLed<Value>(
  lostLeaders: LostLeaders,
  connection: object,
  isInVain: () => boolean,
  begin: () => Value | Later<Value>,
): Value | Later<Value> {
  if (lostLeaders.isEmpty) return begin();
  const later = new Later<Value>();
  const isHeld = lostLeaders.delays(connection, isInVain, () => passOn(begin(), later));
  return isHeld ? later : begin();
}

/**
 * A client that refreshes its metadata may have lost a leader, and noticed it before this node. So a
 * refresh waits for a moment if it `namesOtherLeader`. The requests of a starting client do not.
 */
export function whenLossIsNoticed<Value>(
  clock: Clock,
  connection: ConnectionState,
  namesOtherLeader: () => boolean,
  begin: () => Value | Later<Value>,
): Value | Later<Value> {
  const nowMs = clock.monotonicMs();
  const isRefresh = nowMs - (connection.metadataMs ?? nowMs) >= REFRESH_AFTER_MS;
  connection.metadataMs = nowMs;
  if (!isRefresh || !namesOtherLeader()) return begin();
  const later = new Later<Value>();
  clock.after(NOTICE_MS, () => passOn(begin(), later));
  return later;
}

function passOn<Value>(value: Value | Later<Value>, later: Later<Value>): void {
  if (value instanceof Later) value.whenSettled((settled) => later.settle(settled));
  else later.settle(value);
}
