// A named import of `createRequire` would clash with the banner of the container bundle.
import nodeModule from 'node:module';

/** Loads a dependency on first use. `import()` would wait for real I/O, which a simulated run cannot do. */
export const library = <Module>(name: string): Module => nodeModule.createRequire(import.meta.url)(name) as Module;
