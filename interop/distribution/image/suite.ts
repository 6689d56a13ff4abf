/**
 * The suite "image": builds the Dockerfile with buildah, and runs the result with bubblewrap. It needs
 * root, `mmdebstrap`, Debian's packages and npm's registry.
 */
import { runParts } from '../../harness/programs/servers.ts';
import type { Suite } from '../../harness/suite.ts';
import { buildImage, type Image } from './build.ts';
import { checkComposeFiles } from './compose-files.ts';
import { checkOtherImages } from './other-images.ts';
import { checkOwnDefaults } from './own-defaults.ts';

export const image: Suite = {
  name: 'image',
  proves:
    'the container image builds, runs without root, and takes the place of other Kafka images',
  inputs: ['packages/cli', 'Dockerfile', '.dockerignore', 'deploy'],
  ciParts: [],
  run(score, { only }) {
    let building: Promise<Image> | undefined;
    const built = (): Promise<Image> => {
      building ??= buildImage();
      return building;
    };
    return runParts(score, only, {
      defaults: async () => checkOwnDefaults(score, await built()),
      'other-images': async () => checkOtherImages(score, await built()),
      compose: async () => checkComposeFiles(score, await built()),
    });
  },
};
