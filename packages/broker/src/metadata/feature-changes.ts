/**
 * Updates feature levels, all or none. `kraft.version` is different from the others: raft checks it
 * first and writes its record itself.
 *
 * The rules for other features are in `machines/cluster/features.ts`.
 * Spec: KIP-584, KIP-853 (kraft.version).
 */
import { type ClusterReplyOf, KRAFT_VERSION, type UpdateFeatures } from '@odradek/machines/cluster';
import { errorCode, errorMessage } from '@odradek/wire/errors';
import type { Metadata } from './metadata.ts';
import { codeOf } from './quorum/error-codes.ts';

type Outcome = ClusterReplyOf<'updateFeatures'>;

/** An observer that runs fetches several times a second. */
const SILENCE_MS_MAX = 10_000;

/** Runs on the active controller. Answers when the changes are committed. */
export async function changeFeatures(
  metadata: Pick<Metadata, 'submit' | 'quorum'>,
  updates: UpdateFeatures['updates'],
  { validateOnly, nowMs }: { readonly validateOnly: boolean; readonly nowMs: number },
): Promise<Outcome> {
  const { quorum } = metadata;
  const quorumMembers = membersOf(quorum, nowMs);
  const change = { type: 'updateFeatures', updates, quorumMembers } as const;
  const raised = updates.find(({ name }) => name === KRAFT_VERSION);
  if (raised === undefined) {
    return metadata.submit({ ...change, kraftVersion: quorum.kraftVersion, validateOnly });
  }
  const { epoch } = quorum;
  const { kraftVersion } = metadata.quorum;
  const checked = await metadata.submit({ ...change, kraftVersion, validateOnly: true });
  if (checked.errorCode !== errorCode.NONE) return checked;
  const upgrade = { type: 'upgrade-kraft-version', epoch, level: raised.level } as const;
  if (raised.level > kraftVersion) {
    const { answer } = await quorum.ask({ ...upgrade, validateOnly });
    const code = 'error' in answer ? codeOf(answer.error) : errorCode.UNKNOWN_SERVER_ERROR;
    if (code !== errorCode.NONE) {
      const message = 'message' in answer ? answer.message : undefined;
      return { errorCode: code, errorMessage: message ?? errorMessage(code) };
    }
  }
  // The answer also waits until raft's own record is committed.
  return metadata.submit({ ...change, kraftVersion: quorum.kraftVersion, validateOnly });
}

function membersOf(quorum: Metadata['quorum'], nowMs: number): number[] | undefined {
  const described = quorum.describe();
  if (described === undefined) return undefined;
  const running = described.observers.filter((each) => nowMs - each.lastFetchMs < SILENCE_MS_MAX);
  return [...described.voters, ...running].map(({ key }) => key.id);
}
