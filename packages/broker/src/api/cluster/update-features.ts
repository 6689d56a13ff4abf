/**
 * UpdateFeatures (57), versions 0–2.
 * Does: sets the levels of features, including kraft.version, either all in the request or none.
 * Since: 1 kinds of downgrades, validation (KIP-778) · 2 one error for the whole request (KIP-1022).
 */

import { type UpdateFeatures } from '@odradek/machines/cluster';
import * as wire from '@odradek/wire/definitions';
import { errorCode } from '@odradek/wire/errors';
import { codeOf } from '../../audit/outcome.ts';
import { changeFeatures } from '../../metadata/feature-changes.ts';
import { handler } from '../handler.ts';
import { withinTimeout } from './within-timeout.ts';

type UpgradeType = UpdateFeatures['updates'][number]['upgradeType'];

const upgradeTypes: readonly UpgradeType[] = [
  'unknown',
  'upgrade',
  'safe-downgrade',
  'unsafe-downgrade',
];

export const updateFeatures = handler(wire.updateFeatures, {
  permissions: ['Alter Cluster'],
  forwarded: 'whole',
  audit: {
    administers: true,
    operation: 'Alter',
    outcomes: (request, answer) =>
      request.featureUpdates.map(({ feature, maxVersionLevel }) => {
        // Only versions 0 and 1 have an error code for each feature.
        const own = answer.results?.find((result) => result.feature === feature);
        const detail = { level: maxVersionLevel, validateOnly: request.validateOnly || undefined };
        const code = codeOf(answer) === 0 ? codeOf(own ?? {}) : codeOf(answer);
        return { resourceType: 'Feature', resourceName: feature, errorCode: code, detail };
      }),
  },
  handle: async (request, { apiVersion }, { metadata, world }) => {
    const updates = request.featureUpdates.map((update) => ({
      name: update.feature,
      level: update.maxVersionLevel,
      upgradeType: upgradeTypeOf(update, apiVersion),
    }));
    const outcome = await withinTimeout(
      world,
      request.timeoutMs,
      changeFeatures(metadata, updates, {
        validateOnly: request.validateOnly,
        nowMs: world.clock.nowMs(),
      }),
    );
    if (outcome === undefined) {
      return { errorCode: errorCode.REQUEST_TIMED_OUT, errorMessage: null };
    }
    if (outcome.errorCode !== errorCode.NONE) {
      const prefix =
        'The update failed for all features since the following feature had an error: ';
      return {
        errorCode: outcome.errorCode,
        errorMessage: `${prefix}${outcome.errorMessage ?? ''}`,
      };
    }
    const done = { errorCode: errorCode.NONE, errorMessage: null };
    return { ...done, results: updates.map(({ name }) => ({ feature: name, ...done })) };
  },
});

/** Version 0 only has a flag for downgrades. */
function upgradeTypeOf(
  update: wire.UpdateFeaturesRequest['featureUpdates'][number],
  apiVersion: number,
): UpgradeType {
  if (apiVersion === 0) return update.allowDowngrade ? 'safe-downgrade' : 'upgrade';
  return upgradeTypes[update.upgradeType] ?? 'unknown';
}
