/** The suite "console". With `CONSOLE_SCREENSHOTS=FOLDER` it saves a picture of each view. */
import { launchChromium, missingChromium } from '../../harness/programs/chromium.ts';
import type { Suite } from '../../harness/suite.ts';

export const webConsole: Suite = {
  name: 'console',
  proves: 'the web console works in Chromium, and Axe finds nothing serious in it',
  inputs: ['packages/server', 'packages/cli/src/demo'],
  ciParts: ['views,tasks,sql'],
  async run(score, { target, only }) {
    if (missingChromium !== undefined) return score.skip('console', missingChromium);
    const { checkShop } = await import('./shop.ts');
    const { checkLogins } = await import('./logins.ts');
    const { checkMessages } = await import('./messages.ts');
    const { checkOnCall } = await import('./on-call.ts');
    const { checkSql } = await import('./sql.ts');
    const isChosen = (word: string): boolean => only.has(word);
    await using browser = await launchChromium();
    if (isChosen('views') || isChosen('tasks')) await checkShop(score, browser, target, isChosen);
    if (isChosen('messages') && target === 'odradek') await checkMessages(score, browser);
    if (isChosen('sql') && target === 'odradek') await checkSql(score, browser);
    if (isChosen('logins') && target === 'odradek') await checkLogins(score, browser);
    if (isChosen('on-call') && target === 'odradek') await checkOnCall(score, browser);
  },
};
