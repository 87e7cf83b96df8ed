import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { type Browser, chromium } from 'playwright-core';

/** Starts the system's Chromium, from PATH or `CHROMIUM`. */
export function launchChromium(): Promise<Browser> {
  const executablePath =
    process.env.CHROMIUM ??
    process.env.PATH?.split(delimiter)
      .flatMap(folder => ['chromium', 'google-chrome'].map(name => join(folder, name)))
      .find(existsSync);
  assert.ok(executablePath, 'Chromium is not on PATH; install it, or set CHROMIUM to its path');
  return chromium.launch({ executablePath });
}
