/** Uses the console as a person does: by the roles and labels of what is on the page. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { eventually } from '@odradek/world/testing';
import axe from 'axe-core';
import type { Browser, Page } from 'playwright-core';

/** Where results go. */
export interface Checks {
  check(name: string, body: () => Promise<void>): Promise<void>;
  fail(name: string, why: string): void;
}

const screenshots = process.env['CONSOLE_SCREENSHOTS'];
const looks = [
  [390, 'light'],
  [390, 'dark'],
  [1440, 'dark'],
  [1440, 'light'],
] as const;

export class Visitor {
  readonly page: Page;
  /** Exceptions, violations of the content security policy, and requests to other hosts. */
  readonly faults: string[] = [];
  readonly openedMs = Date.now();
  readonly #url: string;

  static async open(browser: Browser, url: string): Promise<Visitor> {
    const page = await browser.newPage({
      viewport: { width: 1440, height: 900 },
      ignoreHTTPSErrors: true,
    });
    page.setDefaultTimeout(90_000);
    return new Visitor(page, url);
  }

  private constructor(page: Page, url: string) {
    this.page = page;
    this.#url = url;
    page.on('pageerror', (error) => this.faults.push(error.message));
    page.on(
      'request',
      (request) => request.url().startsWith(url) || this.faults.push(request.url()),
    );
    page.on(
      'console',
      (line) => /Security Policy|Trusted/.test(line.text()) && this.faults.push(line.text()),
    );
  }

  async go(path: string): Promise<void> {
    await this.page.goto(`${this.#url}/#/${path}`);
  }

  /** What the page would get from an operation without an input. */
  async ask<Result>(operation: string): Promise<Result> {
    return (await this.page.request.post(`${this.#url}/api/${operation}`, { data: {} })).json();
  }

  async sees(text: string | RegExp): Promise<void> {
    const main = this.page.locator('main');
    await main
      .getByText(text)
      .filter({ visible: true })
      .first()
      .waitFor()
      .catch(async () => {
        assert.fail(
          `${text} is not in: ${(await main.innerText()).replaceAll(/\s+/g, ' ').slice(0, 700)}`,
        );
      });
  }

  /** Waits until the table has a row with these cells, by the titles of their columns. */
  seesRow(cells: Readonly<Record<string, string>>): Promise<void> {
    const table = this.page.locator('main table').first();
    return eventually(async () => {
      const titles = await table.locator('th').allTextContents();
      const texts = await table.locator('td').allTextContents();
      const rows = Array.from({ length: texts.length / titles.length }, (_, row) =>
        Object.keys(cells)
          .map((title) => texts[row * titles.length + titles.indexOf(title)]?.trim())
          .join(),
      );
      const expected = Object.values(cells).join();
      assert.ok(
        rows.includes(expected),
        `${Object.keys(cells).join()}: no row ${expected} in ${rows.join('; ')}`,
      );
    });
  }

  /** The last one, which is in the dialog if one is open. */
  press(name: string): Promise<void> {
    return this.page.getByRole('button', { name, exact: true }).last().click();
  }

  async submit(button: string, fields: Record<string, string> = {}): Promise<void> {
    const form = this.page.locator('form', {
      has: this.page.getByRole('button', { name: button, exact: true }),
    });
    for (const [label, value] of Object.entries(fields)) {
      const field = form.getByLabel(label, { exact: true });
      if (await field.evaluate((element) => element.tagName === 'SELECT'))
        await field.selectOption(value);
      else await field.fill(value);
    }
    await form.locator('[type=submit]').click();
  }

  /** Opens a dialog, and submits it. */
  async act(button: string, fields: Record<string, string> = {}, submit = button): Promise<void> {
    await this.press(button);
    await this.submit(submit, fields);
  }

  /** Checks what is on the screen, in both widths and both themes. */
  async inspect(name: string): Promise<void> {
    const { page } = this;
    const problems: string[] = [];
    if (!(await page.evaluate('"axe" in window'))) await page.evaluate(axe.source);
    for (const [width, colorScheme] of looks) {
      await page.setViewportSize({ width, height: 900 });
      await page.emulateMedia({ colorScheme });
      if (screenshots)
        await page.screenshot({
          path: join(screenshots, `${name}-${width}-${colorScheme}.png`),
          fullPage: true,
          caret: 'initial',
        });
      if ((await page.evaluate<number>('document.documentElement.scrollWidth')) > width)
        problems.push(`wider than ${width}`);
      // Axe is slow, and two runs cover each width and each theme.
      if ((width === 390) !== (colorScheme === 'dark')) continue;
      const found = await page.evaluate<axe.Result[]>(
        'axe.run({ resultTypes: ["violations"], preload: false }).then((all) => all.violations)',
      );
      for (const { impact, id, nodes } of found) {
        if (impact === 'serious' || impact === 'critical')
          problems.push(`${id} at ${width}: ${nodes[0]?.html}`);
      }
    }
    assert.equal([...problems, ...this.faults.splice(0)].join('; '), '');
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.page.close();
  }
}
