import { createServer, type Server, type Socket } from 'node:net';
import { afterEach, describe, expect, test } from 'vitest';
import type { Client, Connection } from '#harness/core/model/target';
import type { Completion } from '#harness/core/model/types';
import { createRandom } from '#harness/core/util/random';
import { classify } from '../parts/session-client.ts';
import { appendClient, certainFailures, isRefusal } from './client.ts';
import { redis } from './patterns.ts';
import { system } from './server.ts';

describe('error classification', () => {
  const append = (message: string) => classify({ action: 'append' }, new Error(message), isRefusal).type;

  test('records fail for a command that was rejected on arrival', () => {
    expect(append('LOADING Redis is loading the dataset in memory')).toBe('fail');
    expect(append('MISCONF Errors writing to the AOF file: No space left on device')).toBe('fail');
  });

  test('records info for every other error', () => {
    for (const message of ['Socket closed unexpectedly', 'no answer within 1000 ms', 'ERR unknown error'])
      expect(append(message), message).toBe('info');
  });

  test('records fail for a read that got no response', () => {
    expect(classify({ action: 'read' }, new Error('Socket closed unexpectedly'), isRefusal).type).toBe('fail');
  });

  test('documents a reason for every definite failure', () => {
    for (const { because } of certainFailures) expect(because).toMatch(/\w{4}/);
  });
});

describe('a client', () => {
  let stop = (): void => {};
  afterEach(() => stop());

  /**
   * A mock server that completes the handshake and replies with the result of `reply`. Undefined drops the connection.
   */
  const serve = async (reply: (args: readonly string[]) => string | undefined): Promise<string> => {
    const sockets = new Set<Socket>();
    const server: Server = createServer((socket) => {
      sockets.add(socket);
      socket.on('error', () => {});
      socket.on('data', (bytes) => {
        for (const command of bytes.toString().split(/(?=^\*)/m)) {
          const args = command.split('\r\n').filter((line, index) => index > 0 && index % 2 === 0 && line !== '');
          const response = args[0] === 'PING' ? '+PONG\r\n' : reply(args);
          if (response === undefined) socket.destroy();
          else socket.write(response);
        }
      });
    }).listen(0, '127.0.0.1');
    await new Promise((resolve) => server.once('listening', resolve));
    stop = () => {
      for (const socket of sockets) socket.destroy();
      server.close();
    };
    return `127.0.0.1:${(server.address() as { port: number }).port}`;
  };
  const clientOf = (address: string): Client => {
    const connection: Connection = {
      process: 0,
      node: 'n1',
      nodes: ['n1'],
      random: createRandom(1),
      now: () => 0,
      after: () => {},
      request: () => {},
      address: () => address,
    };
    return appendClient(connection, {});
  };
  const invoke = (client: Client, action: string, input: number | null = null) =>
    new Promise<Completion>((resolve) => client.invoke({ action, input, key: 'k' }, resolve));

  test('appends to a list and reads the whole list', async () => {
    const commands: string[] = [];
    const client = clientOf(
      await serve((args) => {
        commands.push(args.join(' '));
        return args[0] === 'RPUSH' ? ':1\r\n' : '*2\r\n$1\r\n7\r\n$2\r\n12\r\n';
      }),
    );
    expect(await invoke(client, 'append', 7)).toEqual({ type: 'ok', output: null });
    expect(await invoke(client, 'read')).toEqual({ type: 'ok', output: [7, 12] });
    expect(commands).toEqual(['RPUSH k 7', 'LRANGE k 0 -1']);
    client.close();
  });

  test('records info for an interrupted write, does not retry it, and reconnects for the next', async () => {
    let times = 0;
    const client = clientOf(await serve(() => (times++ === 0 ? undefined : ':1\r\n')));
    expect(await invoke(client, 'append', 1)).toMatchObject({ type: 'info' });
    expect(times).toBe(1);
    expect(await invoke(client, 'append', 2)).toMatchObject({ type: 'ok' });
    expect(times).toBe(2);
    client.close();
  });

  test('records fail for a write to a server that is down or still loading', async () => {
    expect(await invoke(clientOf('127.0.0.1:2'), 'append', 1)).toMatchObject({
      type: 'fail',
      error: expect.stringContaining('ECONNREFUSED'),
    });
    const loading = clientOf(await serve(() => '-LOADING Redis is loading the dataset in memory\r\n'));
    expect(await invoke(loading, 'append', 1)).toMatchObject({ type: 'fail' });
    loading.close();
  });
});

describe('the server', () => {
  test("starts with the variant's sync policy and without snapshots", () => {
    const { command, dataFolder } = system.container('n1', ['n1'], { appendfsync: 'no' });
    expect(command?.join(' ')).toContain('--appendonly yes --appendfsync no --save ');
    expect(dataFolder).toBe('/data');
  });

  test('picks the topology from the node count, and rejects an unsupported count', () => {
    expect(redis.roles(1)).toEqual({ n1: 'server' });
    expect(system.container('n2', ['n1', 'n2', 'n3'], {}).command?.join(' ')).toContain('sentinel monitor');
    expect(system.container('n2', Object.keys(redis.roles(6)), {}).environment?.CONFIG).toContain(
      'cluster-enabled yes',
    );
    expect(() => redis.roles(4)).toThrow('cannot run with 4 nodes');
  });
});
