// Starts the installed Chromium.
import { accessSync, constants } from 'node:fs';
import { delimiter, join } from 'node:path';
import { chromium } from 'playwright-core';

function findBrowser() {
  const names = ['chromium', 'chromium-browser', 'google-chrome'];
  const files = process.env.PATH.split(delimiter).flatMap(folder => names.map(name => join(folder, name)));
  const found = files.find(file => {
    try {
      accessSync(file, constants.X_OK);
      return true;
    } catch {
      return false;
    }
  });
  if (!found) throw new Error('chromium is not installed. Run as root: apt-get install -y chromium');
  return found;
}

// Block DNS resolution so that the browser contacts only this machine.
export const launch = options => chromium.launch({
  executablePath: findBrowser(), args: ['--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1, EXCLUDE localhost'], ...options,
});
