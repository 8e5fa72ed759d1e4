import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { promisify } from 'node:util';
import lockfile from 'lockfile';
import { serve } from './serve.mjs';

const folder = mkdtempSync(`${tmpdir()}/locks-`);
const staleMs = 3000;
// The library knows no owners, so only the latest holder may unlock, and only well within its lease.
const holders = new Map();

serve(async ({ path: [key, action, owner] }) => {
  if (action === 'acquire') {
    const safeUntil = Date.now() + 0.8 * staleMs;
    const error = await promisify(lockfile.lock)(`${folder}/${key}`, { stale: staleMs }).catch((error) => error);
    if (error) return [409];
    holders.set(key, { owner, safeUntil });
    return [200, true];
  }
  const holder = holders.get(key);
  if (action !== 'release' || holder?.owner !== owner || Date.now() > holder.safeUntil) return [409];
  holders.delete(key);
  await promisify(lockfile.unlock)(`${folder}/${key}`);
  return [200];
});
