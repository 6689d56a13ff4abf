/** Puts the figures of the stored run into the pages of the manual. */
import type { Results } from '../stored/results.ts';
import { brokerBlocks } from './broker-blocks.ts';
import type { Block } from './figures.ts';
import { serviceBlocks } from './service-blocks.ts';

const MARKED = /(<!-- figures ([\w-]+): made by `npm run docs` -->\n)[^]*?(<!-- end -->)/g;
const blocks: Readonly<Record<string, Block>> = { ...brokerBlocks, ...serviceBlocks };

export function withFigures(page: string, run: Results): string {
  return page.replace(MARKED, (_, start: string, name: string, end: string) => {
    const block = blocks[name];
    if (block === undefined) throw new Error(`bench/src/manual has no figures named "${name}"`);
    return [start, ...block(run), '', end].join('\n');
  });
}
