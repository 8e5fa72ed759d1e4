/** Prepares the realm that all processes share with the harness, for as long as any program needs it. */
import { syncBuiltinESMExports } from 'node:module';
import { guardGlobals } from '../../guard.ts';
import { patches, processGlobals } from '../builtins.ts';
import { undoAll } from '../replace.ts';
import { installGlobals } from './globals.ts';
import { watchSharedObjects } from './shared-objects.ts';

let holders = 0;
let restore: (() => void) | undefined;

/**
 * Returns a function that must be called once. When the last holder calls it, the realm is as it was before.
 * That call throws a `HarnessError` if a program has made a change that cannot be undone.
 */
export function holdRealm(): () => void {
  if (holders++ === 0) restore = install();
  return () => {
    if (--holders === 0) restore?.();
  };
}

function install(): () => void {
  // The guard replaces some of the same globals. Holding it makes sure that its changes are undone after ours.
  const undo = undoAll([guardGlobals(), ...patches.map((patch) => patch()), installGlobals(processGlobals)]);
  // Named imports of built-in modules do not follow a patch by themselves.
  syncBuiltinESMExports();
  const restoreSharedObjects = watchSharedObjects();
  return () => {
    try {
      restoreSharedObjects();
    } finally {
      undo();
      syncBuiltinESMExports();
    }
  };
}
