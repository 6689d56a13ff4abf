/** Waits for views, in the tests that run them on real nodes. */
import assert from 'node:assert/strict';
import { eventually } from '@odradek/world/testing';
import type { Session } from '../model/session.ts';
import type { Cell } from '../model/types.ts';
import type { ViewState, ViewStatus } from '../model/view-status.ts';
import { rowsOf } from './test-cluster.ts';

const patience = { timeoutMs: 60_000, pauseMs: 200 };
/** For a wait that repeats a query: each opens a new DuckDB, so short pauses keep a core busy. */
export const queryPause = { pauseMs: 1000 };

/** Without them, each start of a view takes seconds. */
export const quickGroups = {
  'group.initial.rebalance.delay.ms': '0',
  'transaction.state.log.num.partitions': '1',
  'offsets.topic.num.partitions': '1',
};

export function untilRows(session: Session, query: string, rows: readonly (readonly Cell[])[]) {
  return eventually(async () => assert.deepEqual(await rowsOf(session, query), rows), {
    ...patience,
    ...queryPause,
  });
}

export function untilState(session: Session, name: string, state: ViewState): Promise<ViewStatus> {
  return eventually(async () => {
    const status = (await session.views()).find((each) => each.name === name);
    assert.ok(status?.state === state, `${name} is not ${state}: ${JSON.stringify(status)}`);
    return status;
  }, patience);
}

export async function linesOf(session: Session, statement: string): Promise<string> {
  return (await rowsOf(session, statement)).join('\n');
}
