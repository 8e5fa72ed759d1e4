/** `node:net` keeps two settings for the whole thread. Each process gets a copy of its own. */
import net from 'node:net';
import type { NodeProcess } from '../process.ts';

interface ConnectDefaults {
  autoSelectFamily: boolean;
  attemptTimeout: number;
}

const connectDefaults = new WeakMap<NodeProcess, ConnectDefaults>();

const readDefaults = (): ConnectDefaults => ({
  autoSelectFamily: net.getDefaultAutoSelectFamily(),
  attemptTimeout: net.getDefaultAutoSelectFamilyAttemptTimeout(),
});

function writeDefaults({ autoSelectFamily, attemptTimeout }: ConnectDefaults): void {
  net.setDefaultAutoSelectFamily(autoSelectFamily);
  net.setDefaultAutoSelectFamilyAttemptTimeout(attemptTimeout);
}

/** Runs `action` with the process's settings in place of the thread's. */
export function withDefaults<T>(owner: NodeProcess, action: () => T): T {
  const shared = readDefaults();
  writeDefaults(connectDefaults.get(owner) ?? shared);
  try {
    return action();
  } finally {
    connectDefaults.set(owner, readDefaults());
    writeDefaults(shared);
  }
}

export function createNet(owner: NodeProcess): object {
  const own =
    <A extends unknown[], R>(accessor: (...parameters: A) => R) =>
    (...parameters: A): R =>
      withDefaults(owner, () => accessor(...parameters));
  return {
    ...net,
    getDefaultAutoSelectFamily: own(net.getDefaultAutoSelectFamily),
    setDefaultAutoSelectFamily: own(net.setDefaultAutoSelectFamily),
    getDefaultAutoSelectFamilyAttemptTimeout: own(net.getDefaultAutoSelectFamilyAttemptTimeout),
    setDefaultAutoSelectFamilyAttemptTimeout: own(net.setDefaultAutoSelectFamilyAttemptTimeout),
  };
}
