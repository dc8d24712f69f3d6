// Writes a picture of the page as it first opens to the file named by the argument.

import { launch, open, serveTool } from './harness.js';

const browser = await launch('--disable-lcd-text'); // coloured fringes suit only one kind of screen
const server = await serveTool();
try {
  const page = await open(browser, server.url, { viewport: { width: 1200, height: 844 } });
  await page.screenshot({ path: process.argv[2] });
} finally {
  await server.stop();
  await browser.close();
}
