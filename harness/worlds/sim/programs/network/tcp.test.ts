import { describe, expect, it } from 'vitest';
import type { Machine, Stream, StreamEvents } from '../machine.ts';
import { type Bed, createBed, scripted } from '../testing/bed.ts';

const second = 1_000_000_000;
const text = (bytes: Uint8Array): string => Buffer.from(bytes).toString();

/** Prints every event of a connection. */
const logged = (machine: Machine): StreamEvents & { connected(): void } => {
  const say = (line: string): void => machine.print('stdout', `${line}\n`);
  return {
    connected: () => say('connected'),
    data: (bytes) => say(text(bytes)),
    ended: () => say('FIN'),
    drained: () => say('drained'),
    failed: say,
  };
};

function addServer(bed: Bed, address = '0.0.0.0'): Stream[] {
  const accepted: Stream[] = [];
  const main = (machine: Machine): void => {
    machine.listen({ address, port: 80 }, (stream) => {
      accepted.push(stream);
      return logged(machine);
    });
  };
  bed.add('server', scripted(main));
  return accepted;
}

function addClient(bed: Bed): Stream[] {
  const opened: Stream[] = [];
  const main = (machine: Machine): void => {
    opened.push(machine.connect({ address: machine.resolve('server')[0] as string, port: 80 }, logged(machine)));
  };
  bed.add('client', scripted(main));
  return opened;
}

async function connected(seed = 1) {
  const bed = createBed({ seed });
  const accepted = addServer(bed);
  const opened = addClient(bed);
  await bed.run(100);
  return { bed, server: accepted[0] as Stream, client: opened[0] as Stream };
}

const last = (bed: Bed, node: string) => bed.lines.findLast((line) => line.node === node);

describe('simulated TCP', () => {
  it('carries data in the other direction after a half-close', async () => {
    const { bed, client, server } = await connected();
    client.write(Buffer.from('?'));
    client.end();
    await bed.run(100);
    server.write(Buffer.from('!'));
    server.close();
    await bed.run(100);
    expect(bed.printed('server')).toEqual(['?', 'FIN']);
    expect(bed.printed('client')).toEqual(['connected', '!', 'FIN']);
  });

  it('delivers every byte in order despite loss, and one seed gives one hash', async () => {
    const run = async (seed: number): Promise<string> => {
      const bed = createBed({ seed, network: { loss: 0.2, duplication: 0.1 } });
      addServer(bed);
      const opened = addClient(bed);
      const words = Array.from({ length: 500 }, (_, i) => `${i},`);
      for (const [i, word] of words.entries()) bed.at(1 + i, () => opened[0]?.write(Buffer.from(word)));
      await bed.run(200_000);
      expect(bed.printed('server').join('')).toBe(words.join(''));
      return bed.hash();
    };
    const hashes = [];
    for (const seed of [1, 1, 2, 3, 4, 5, 6]) hashes.push(await run(seed));
    expect(new Set(hashes).size).toBe(6);
  });

  it('refuses a connection to a port that listens only on loopback', async () => {
    const bed = createBed();
    addServer(bed, '127.0.0.1');
    addClient(bed);
    await bed.run(100);
    expect(bed.printed()).toEqual(['ECONNREFUSED']);
  });

  it.each([
    ['client', 'server'],
    ['server', 'client'],
  ])('times out a connect after 127 s if packets from the %s are dropped', async (from, to) => {
    const bed = createBed();
    const accepted = addServer(bed);
    addClient(bed);
    bed.cutOneWay(from, to);
    await bed.run(200_000);
    expect(bed.lines).toMatchObject([{ text: 'ETIMEDOUT', atMs: 127_000 }]);
    expect(accepted).toEqual([]);
  });

  it('retransmits with backoff, so data arrives some time after a cut has healed', async () => {
    const { bed, client } = await connected();
    bed.at(3600, bed.cut('client', 'server'));
    client.write(Buffer.from('x'));
    await bed.run(10_000);
    // Retransmissions follow 0.2, 0.6, 1.4, 3.0 and 6.2 s after the write.
    expect(last(bed, 'server')?.atMs).toBeCloseTo(100 + 6200, -1);
  });

  it('delivers data once if only the acknowledgements are dropped, and then stalls', async () => {
    const { bed, client } = await connected();
    const heal = bed.cutOneWay('server', 'client');
    client.write(Buffer.from('a'));
    await bed.run(1000);
    client.write(Buffer.from('b'));
    await bed.run(1000);
    expect(bed.printed('server')).toEqual(['a']);
    heal();
    await bed.run(2000);
    expect(bed.printed('server')).toEqual(['a', 'b']);
  });

  it('stops a writer whose peer does not read', async () => {
    const { bed, client, server } = await connected();
    server.setReading(false);
    let written = 0;
    for (let hasRoom = true; hasRoom; written += 50_000) {
      hasRoom = client.write(Buffer.alloc(50_000, 'x'));
      await bed.run(100);
    }
    expect(bed.printed()).toEqual(['connected']);
    server.setReading(true);
    await bed.run(1000);
    expect(bed.printed('client')).toEqual(['connected', 'drained']);
    expect(bed.printed('server').join('').length).toBe(written);
  });

  it('accepts connections and data for a paused process', async () => {
    const bed = createBed();
    addServer(bed);
    await bed.run(1);
    bed.pause('server');
    const opened = addClient(bed);
    bed.at(50, () => opened[0]?.write(Buffer.from('x')));
    await bed.run(100);
    expect(bed.printed()).toEqual(['connected']);
    bed.resume('server');
    await bed.run(1);
    expect(bed.printed('server')).toEqual(['x']);
  });

  it('sends FIN for a killed process, and fails the second write after that', async () => {
    const { bed, client } = await connected();
    bed.kill('server');
    for (const at of [200, 300]) bed.at(at, () => client.write(Buffer.from('x')));
    await bed.run(1000);
    expect(bed.printed('client')).toEqual(['connected', 'FIN', 'EPIPE']);
    expect(last(bed, 'client')?.atMs).toBe(300);
  });

  it('sends RST for a process that is killed with unread data', async () => {
    const { bed, client } = await connected();
    bed.pause('server');
    client.write(Buffer.from('x'));
    bed.at(200, () => bed.kill('server'));
    await bed.run(1000);
    expect(bed.printed('client')).toEqual(['connected', 'ECONNRESET']);
  });

  it('says nothing about a power loss until the peer writes to the restarted machine', async () => {
    const { bed, client } = await connected();
    bed.powerCut('server');
    bed.restart('server');
    await bed.run(60_000);
    expect(bed.printed('client')).toEqual(['connected']);
    client.write(Buffer.from('x'));
    await bed.run(100);
    expect(bed.printed('client')).toEqual(['connected', 'ECONNRESET']);
  });

  it('detects a dead peer with keep-alive probes', async () => {
    const { bed, client } = await connected();
    client.setKeepAlive(5 * second);
    bed.powerCut('server');
    await bed.run(60_000);
    expect(last(bed, 'client')).toMatchObject({ text: 'ETIMEDOUT', atMs: 15_100 });
  });
});

describe('simulated UDP', () => {
  it('delivers datagrams with their source, and drops them during a cut', async () => {
    const bed = createBed();
    const receive = (machine: Machine): void => {
      machine.bind({ address: '0.0.0.0', port: 53 }, (bytes, from) =>
        machine.print('stdout', `${text(bytes)} from ${from.address}\n`),
      );
    };
    const send = (machine: Machine): void => {
      const socket = machine.bind({ address: '0.0.0.0', port: 0 }, () => {});
      const to = { address: machine.resolve('server')[0] as string, port: 53 };
      for (const at of [0, 1, 2]) machine.after(at * second, () => socket.send(Buffer.from(`${at}`), to));
    };
    bed.add('server', scripted(receive));
    bed.add('client', scripted(send));
    bed.at(500, () => bed.at(1500, bed.cut('client', 'server')));
    await bed.run(3000);
    expect(bed.printed()).toEqual(['0 from 192.0.2.2', '2 from 192.0.2.2']);
  });
});
