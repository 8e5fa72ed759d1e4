/** `npm run docs`: regenerates the reference pages. `test/docs/reference.test.ts` fails if one is stale. */
import { writeFileSync } from 'node:fs';
import { pages } from './pages.ts';
import { fromRoot } from './source.ts';

for (const [path, generate] of Object.entries(pages)) writeFileSync(fromRoot(path), await generate());
