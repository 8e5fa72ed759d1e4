/**
 * Vitest turns each use of an imported name into a call of a getter, which V8 finds in a hash table. That takes over a third of the
 * time of the checkers' inner loops. This plugin replaces the getters with their values once a module has been loaded.
 */
import type { Plugin } from 'vitest/config';

// V8 gives an object a fixed layout when it enumerates another one that has it as its prototype.
const epilogue = `
;for (const [name, value] of Object.entries(__vite_ssr_exports__)) {
  if (value !== undefined) Object.defineProperty(__vite_ssr_exports__, name, { value, writable: true });
}
for (const _ in Object.create(__vite_ssr_exports__));`;

export const plainExports: Plugin = {
  name: 'plain-exports',
  enforce: 'post',
  // An exported variable may change, so it needs its getter.
  transform: (code) => (/^export let /m.test(code) ? undefined : { code: code + epilogue, map: null }),
};
