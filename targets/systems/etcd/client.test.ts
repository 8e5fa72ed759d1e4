import { createServer, type RequestListener } from 'node:http';
import { afterEach, describe, expect, test } from 'vitest';
import type { Connection } from '#harness/core/model/target';
import type { Completion, Invocation, Json, VariantSettings } from '#harness/core/model/types';
import { createRandom } from '#harness/core/util/random';
import { classify, registerClient, setClient, transactionClient } from './client.ts';
import { leads, system } from './cluster.ts';
import { certainFailures, GatewayError } from './connection.ts';

describe('error classification', () => {
  const write = (code: string, message: string) => classify({ action: 'write' }, new GatewayError(code, message)).type;

  test('records fail if the request was rejected on arrival', () => {
    expect(write('ECONNREFUSED', 'connect ECONNREFUSED 127.0.0.1:2')).toBe('fail');
    expect(write('8', 'etcdserver: too many requests')).toBe('fail');
  });

  test('records info for every other error', () => {
    for (const [code, message] of [
      ['TimeoutError', 'The operation was aborted due to timeout'],
      ['ECONNRESET', 'read ECONNRESET'],
      ['UND_ERR_SOCKET', 'other side closed'],
      ['14', 'etcdserver: leader changed'],
      ['14', 'etcdserver: request timed out'],
      ['14', 'etcdserver: request timed out, possibly due to previous leader failure'],
      ['HTTP 503', 'an unknown error'],
    ] as const) {
      expect(write(code, message), message).toBe('info');
    }
  });

  test('records fail for a read that got no response', () => {
    expect(classify({ action: 'read' }, new GatewayError('TimeoutError', 'late')).type).toBe('fail');
  });

  test('documents a reason for every definite failure', () => {
    for (const { because } of certainFailures) expect(because).toMatch(/\w{4}/);
  });
});

describe('a client', () => {
  let stop = (): void => {};
  afterEach(() => stop());

  const serve = async (respond: RequestListener): Promise<string> => {
    const server = createServer(respond).listen(0, '127.0.0.1');
    stop = () => server.close();
    await new Promise((resolve) => server.once('listening', resolve));
    return `127.0.0.1:${(server.address() as { port: number }).port}`;
  };
  /** A mock gateway that returns these responses in order and records the requests. */
  const scripted = async (
    ...responses: unknown[]
  ): Promise<{ address: string; requests: { path: string; body: Json }[] }> => {
    const requests: { path: string; body: Json }[] = [];
    const address = await serve((request, response) => {
      let text = '';
      request.on('data', (chunk) => {
        text += chunk;
      });
      request.on('end', () => {
        requests.push({ path: request.url ?? '', body: JSON.parse(text) as Json });
        response.end(JSON.stringify(responses.shift() ?? {}));
      });
    });
    return { address, requests };
  };
  const connection = (address: string): Connection => ({
    process: 0,
    node: 'n1',
    nodes: ['n1'],
    random: createRandom(1),
    now: () => 0,
    after: () => {},
    request: () => {},
    address: () => address,
  });
  const perform = (
    make: typeof registerClient,
    address: string,
    invocation: Invocation,
    variant: VariantSettings = {},
  ) => new Promise<Completion>((resolve) => make(connection(address), variant).invoke(invocation, resolve));
  const base64 = (text: string): string => Buffer.from(text).toString('base64');

  test('reads null for a missing key, and requests a serializable read only if the variant says so', async () => {
    const { address, requests } = await scripted({}, { kvs: [{ value: base64('7') }] });
    const read = { action: 'read', input: null, key: 'k' };
    expect(await perform(registerClient, address, read)).toEqual({ type: 'ok', output: null });
    expect(await perform(registerClient, address, read, { serializableReads: true })).toEqual({
      type: 'ok',
      output: 7,
    });
    expect(requests).toEqual([
      { path: '/v3/kv/range', body: { key: base64('register/k') } },
      { path: '/v3/kv/range', body: { key: base64('register/k'), serializable: true } },
    ]);
  });

  test('compares the create revision if a cas expects null, and fails on a mismatch', async () => {
    const { address, requests } = await scripted({ succeeded: true }, {});
    expect(await perform(registerClient, address, { action: 'cas', input: [null, 1], key: 'k' })).toMatchObject({
      type: 'ok',
    });
    expect(await perform(registerClient, address, { action: 'cas', input: [1, 2], key: 'k' })).toEqual({
      type: 'fail',
      error: 'precondition',
    });
    expect(requests[0]?.body).toMatchObject({ compare: [{ target: 'CREATE', create_revision: '0' }] });
    expect(requests[1]?.body).toMatchObject({ compare: [{ target: 'VALUE', value: base64('1') }] });
  });

  test('reads a set by a prefix that excludes other sets', async () => {
    const { address, requests } = await scripted({ kvs: [{ value: base64('3') }, { value: base64('12') }] });
    expect(await perform(setClient, address, { action: 'read', input: null, key: 'k1' })).toEqual({
      type: 'ok',
      output: [3, 12],
    });
    expect(requests[0]?.body).toEqual({ key: base64('set/k1/'), range_end: base64('set/k10') });
  });

  const reads = (...kvs: (object | undefined)[]) => ({
    succeeded: true,
    responses: kvs.map((entry) => ({ response_range: entry === undefined ? {} : { kvs: [entry] } })),
  });
  const txn = (...steps: Json[]): Invocation => ({ action: 'txn', input: steps });

  test('commits the appends of a transaction only if the keys it read are unchanged', async () => {
    const { address, requests } = await scripted(
      reads({ value: base64('[1]'), mod_revision: '7' }, undefined),
      { succeeded: true },
      reads(undefined),
      {},
    );
    const first = txn(['r', 'x', null], ['append', 'y', 1], ['append', 'y', 2], ['r', 'y', null]);
    expect(await perform(transactionClient, address, first)).toEqual({
      type: 'ok',
      output: [
        ['r', 'x', [1]],
        ['append', 'y', 1],
        ['append', 'y', 2],
        ['r', 'y', [1, 2]],
      ],
    });
    expect(requests[1]).toEqual({
      path: '/v3/kv/txn',
      body: {
        compare: [
          { key: base64('list/x'), target: 'MOD', result: 'EQUAL', mod_revision: '7' },
          { key: base64('list/y'), target: 'MOD', result: 'EQUAL', mod_revision: '0' },
        ],
        success: [{ request_put: { key: base64('list/y'), value: base64('[1,2]') } }],
      },
    });
    expect(await perform(transactionClient, address, txn(['append', 'x', 2]))).toEqual({
      type: 'fail',
      error: 'precondition',
    });
  });

  test('sends a read-only transaction as one request, serializable if the variant says so', async () => {
    const { address, requests } = await scripted(reads({ value: base64('[1,2]'), mod_revision: '7' }));
    const read = await perform(transactionClient, address, txn(['r', 'x', null]), { serializableReads: true });
    expect(read).toEqual({ type: 'ok', output: [['r', 'x', [1, 2]]] });
    expect(requests).toEqual([
      { path: '/v3/kv/txn', body: { success: [{ request_range: { key: base64('list/x'), serializable: true } }] } },
    ]);
  });

  test('records fail for a transaction interrupted before its write, and info for one interrupted during it', async () => {
    const append = txn(['append', 'x', 1]);
    const broken = await serve((request) => request.socket.destroy());
    expect(await perform(transactionClient, broken, append)).toMatchObject({ type: 'fail' });
    stop();
    let requests = 0;
    const half = await serve((request, response) => {
      requests += 1;
      if (requests === 1) response.end(JSON.stringify(reads(undefined)));
      else request.socket.destroy();
    });
    expect(await perform(transactionClient, half, append)).toMatchObject({ type: 'info' });
    expect(requests).toBeGreaterThan(1);
  });

  test('records info for a write whose connection is dropped', async () => {
    const address = await serve((request) => request.socket.destroy());
    expect(await perform(registerClient, address, { action: 'write', input: 1, key: 'k' })).toMatchObject({
      type: 'info',
    });
  });

  test('records fail for a write to a member that is down', async () => {
    const result = await perform(registerClient, '127.0.0.1:2', { action: 'write', input: 1, key: 'k' });
    expect(result).toMatchObject({ type: 'fail', error: expect.stringContaining('ECONNREFUSED') });
  });
});

describe('the cluster', () => {
  test('treats a member as leader only if it names itself and a quorum confirms it', async () => {
    expect(leads({ member: '7', leader: '7', term: 4, confirmed: true })).toEqual({ term: 4 });
    expect(leads({ member: '7', leader: '7', term: 4, confirmed: false })).toBe(undefined);
    expect(leads({ member: '7', leader: '8', term: 4, confirmed: true })).toBe(undefined);
    expect(leads({ member: '7', leader: null, term: 4, confirmed: true })).toBe(undefined);
  });

  test('configures peers by their names on the private network', () => {
    const { command, ports } = system.container('n2', ['n1', 'n2'], {});
    expect(command).toContain('n1=http://n1:2380,n2=http://n2:2380');
    expect(command).toContain('http://n2:2380');
    expect(ports).toEqual([2379]);
  });
});
