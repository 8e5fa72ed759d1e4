import { describe, expect, test } from 'vitest';
import type { Connection } from '../../../harness/core/model/target.ts';
import type { Completion, NodeId } from '../../../harness/core/model/types.ts';
import { createRandom } from '../../../harness/core/util/random.ts';
import { installOf, inTime, load } from './library.ts';
import { sessionClient } from './session-client.ts';

describe('a client library', () => {
  test('that is missing is named with the command that installs it', () => {
    expect(installOf('@nobody/has-this')()).toBe('npm install --save-dev @nobody/has-this');
    expect(() => load('@nobody/has-this')).toThrow('is not installed');
  });

  test('that is there is loaded', () => {
    expect(installOf('yaml')()).toBeUndefined();
    expect(load<{ parse(text: string): unknown }>('yaml').parse('a: 1')).toEqual({ a: 1 });
  });

  test('that does not answer is given up', async () => {
    await expect(inTime(new Promise(() => {}), 1)).rejects.toThrow('given up after 1 ms');
  });
});

describe('a client with a connection to each node', () => {
  const cluster: Connection = {
    process: 0,
    node: 'n1',
    nodes: ['n1', 'n2'],
    random: createRandom(1),
    now: () => 0,
    after: () => {},
    request: () => {},
    address: (node) => `address of ${node}`,
  };

  /** Answers `ok`, or fails with what `errors` has for the operation. */
  const clientOf = (errors: readonly (string | undefined)[]) => {
    const connected: string[] = [];
    let asked = 0;
    const client = sessionClient(cluster, {
      async connect(address) {
        if (address.endsWith('n2')) throw new Error('nobody there');
        connected.push(address);
        let isOpen = true;
        return {
          isOpen: () => isOpen,
          end: () => {
            isOpen = false;
          },
        };
      },
      async carry() {
        const error = errors[asked++];
        if (error !== undefined) throw new Error(error);
        return { type: 'ok', output: null };
      },
      isRefusal: (error) => String(error).includes('refused'),
    });
    const ask = (action: string, node?: NodeId) =>
      new Promise<Completion>((resolve) =>
        client.invoke({ action, input: 1, ...(node === undefined ? {} : { node }) }, resolve),
      );
    return { ask, connected };
  };

  test('keeps its connection over answers and refusals, and makes a new one after any other error', async () => {
    const { ask, connected } = clientOf([undefined, 'refused', 'broken']);
    const types = [];
    for (let time = 0; time < 4; time++) types.push((await ask('write')).type);
    expect(types).toEqual(['ok', 'fail', 'info', 'ok']);
    expect(connected).toEqual(['address of n1', 'address of n1']);
  });

  test('says fail where nothing was sent, and of a read', async () => {
    const { ask } = clientOf(['broken']);
    expect(await ask('write', 'n2')).toMatchObject({
      type: 'fail',
      error: expect.stringContaining('nothing was sent'),
    });
    expect((await ask('read')).type).toBe('fail');
  });
});
