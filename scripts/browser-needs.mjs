// Finds Chromium for the report tests, or installs it if debian.mjs allows that. Exit codes: see container-needs.mjs.
import { conclude, hasCommand, install, whyNotInstall } from './debian.mjs';

conclude('the browser tests', ensureBrowser(), process.env.PITCHPOLE_REQUIRE_BROWSER === '1');

function ensureBrowser() {
  if (hasCommand('chromium')) return undefined;
  const forbidden = whyNotInstall();
  if (forbidden !== undefined) return `\`chromium\` is missing and cannot be installed: ${forbidden}`;
  const failure = install('chromium');
  return failure === undefined ? undefined : `chromium could not be installed (${failure})`;
}
