import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { promisify } from 'node:util';
import lockfile from 'lockfile';
import { verdict } from './serve.mjs';

const folder = mkdtempSync(`${tmpdir()}/locks-`);
const take = (name) =>
  promisify(lockfile.lock)(`${folder}/${name}`, { stale: 1000 }).then(
    () => 1,
    () => 0,
  );
let rounds = 0,
  doubled = 0;
await Promise.all(
  Array.from({ length: 40 }, async (_, name) => {
    for (let round = 0; round < 20; round++) {
      await new Promise((resolve) => setTimeout(resolve, 1100 + Math.random() * 100));
      const start = Date.now();
      const contenders = [];
      for (let i = 0; i < 8; i++) {
        contenders.push(take(name));
        await new Promise(setImmediate);
      }
      const winners = (await Promise.all(contenders)).filter(Boolean).length;
      if (Date.now() - start > 500) continue; // too slow to be sure that the first grant was still fresh
      rounds++;
      if (winners > 1) doubled++;
    }
  }),
);
verdict(doubled > 0, `${doubled} of ${rounds} races had more than one winner`);
