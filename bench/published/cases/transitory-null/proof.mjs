import { createRequire } from 'node:module';
import { verdict } from './serve.mjs';

const cache = createRequire(import.meta.url)('transitory')
  .newCache()
  .expireAfterWrite(5)
  .withLoader(() => 'value')
  .build();
let reads = 0,
  wrong = 0;
for (const end = Date.now() + 2000; Date.now() < end; reads++) if ((await cache.get('key')) !== 'value') wrong++;
verdict(wrong > 0, `${wrong} of ${reads} reads returned null`);
