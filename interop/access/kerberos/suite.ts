/** The suite "kerberos": SASL/GSSAPI with MIT's KDC. Each part has a realm of its own. */
import { runParts } from '../../harness/programs/servers.ts';
import type { Score, Suite } from '../../harness/suite.ts';
import { causes } from './causes.ts';
import { betweenNodes, otherClients, ourClient } from './logins.ts';
import { examples, services } from './manual.ts';
import { Scene } from './scene.ts';

export const kerberos: Suite = {
  name: 'kerberos',
  proves:
    "Java, librdkafka and Odradek's client log in with Kerberos, also at Apache Kafka and past a ticket's end, and each failure names its cause",
  inputs: ['packages/cli', 'interop/peers'],
  ciParts: ['clients'],
  run: (score, { only, target }) =>
    runParts(score, only, {
      clients: inRealm((scene) => otherClients(score, scene, target)),
      expiry: inRealm(async (scene) => {
        await Promise.all([ourClient(score, scene, 'odradek'), ourClient(score, scene, 'apache')]);
      }),
      nodes: inRealm((scene) => betweenNodes(score, scene)),
      examples: inRealm((scene) => examples(score, scene)),
      services: inRealm((scene) => services(score, scene)),
      causes: inRealm((scene) => causes(score, scene)),
    }),
};

function inRealm(part: (scene: Scene) => Promise<void>): (score: Score) => Promise<void> {
  return async () => {
    await using scene = await Scene.start();
    await part(scene);
  };
}
