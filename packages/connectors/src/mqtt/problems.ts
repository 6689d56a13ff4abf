/** The problems of the MQTT source. */
import { problemKind } from '@odradek/connect';

export const sessionLost = problemKind({
  code: 'mqtt.session-lost',
  severity: 'data-lost',
  meaning: 'The MQTT broker has dropped the session while the task was down.',
  advice: 'Configure the MQTT broker to store sessions on disk, and to keep them for longer.',
});

export const oldSubscription = problemKind({
  code: 'mqtt.old-subscription',
  severity: 'remark',
  meaning: "The connector's MQTT session still has a subscription that is not in `mqtt.topics`.",
  advice: 'If this problem appears after each restart, change mqtt.client.id.',
});
