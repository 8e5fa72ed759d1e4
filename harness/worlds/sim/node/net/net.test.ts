/** What the conformance scripts cannot show: several nodes, faults, refusals, and code from outside the simulator. */
import dns from 'node:dns';
import { once } from 'node:events';
import http from 'node:http';
import net from 'node:net';
import { text } from 'node:stream/consumers';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { Program } from '../../programs/machine.ts';
import { outputOf, script, withBed } from '../conformance/testing/scripts.ts';
import { harnessProgram } from '../program.ts';
import { runProject } from '../testing/project.ts';

const server = (): Program =>
  script(`require('http').createServer((_, response) => response.end(require('os').hostname())).listen(80)`);

/** The clients' process, which runs `action` once the other nodes have started. */
function clients(action: () => void): Program {
  const program = harnessProgram();
  return {
    ...program,
    start(machine) {
      machine.after(10e6, action);
      return program.start(machine);
    },
  };
}

describe('names', () => {
  it('resolve to the replicas of a service, and to nothing else', () =>
    withBed(1, async (bed) => {
      bed.add('api-1', server(), ['api']);
      bed.add('api-2', server(), ['api']);
      const source = `
        const dns = require('dns/promises');
        const show = (answer) => answer.then(String, (error) => error.message).then(console.log);
        show(dns.resolve4('API.')).then(() => show(dns.lookup('db'))).then(() => show(dns.resolveSrv('api')));`;
      bed.add('app', script(source));
      await bed.runUntil(() => bed.exits.length > 0);
      const [addresses, ...errors] = bed.printed();
      expect(addresses?.split(',').sort()).toEqual([bed.host('api-1').address, bed.host('api-2').address]);
      expect(errors).toEqual(['getaddrinfo ENOTFOUND db', 'querySrv ENODATA api']);
    }));

  it('lead to the next address after 250 simulated ms if the first does not answer', () =>
    withBed(1, async (bed) => {
      bed.add('api-1', server());
      bed.add('api-2', server());
      const addresses = ['api-1', 'api-2'].map((id) => ({ address: bed.host(id).address, family: 4 }));
      const source = `
        const lookup = (name, options, done) => done(null, ${JSON.stringify(addresses)});
        const options = { host: 'api', lookup, autoSelectFamilyAttemptTimeout: 250 };
        require('http').get(options, (response) => response.pipe(process.stdout));`;
      bed.add('app', script(source));
      bed.cut('app', 'api-1');
      await bed.runUntil(() => bed.exits.length > 0);
      expect(bed.printed()).toEqual(['api-2']);
      expect(bed.exits[0]?.atMs).toBeGreaterThan(250);
    }));
});

it('reports a peer in IPv6 form to a server that listens on all addresses', async () => {
  const source = `
    const server = require('net').createServer((socket) => console.log(socket.end().remoteAddress)).listen(80).unref();
    require('net').connect(80, '::1').resume();`;
  expect(await outputOf(script(source))).toEqual(['::ffff:127.0.0.1']);
});

describe('faults', () => {
  const idleClient = `
    setTimeout(() => require('net').connect(80, 'api').setKeepAlive(true, 1000).resume()
      .on('end', () => console.log('end')).on('error', (error) => console.log(error.message)), 10);`;

  it('show a killed peer as the end of the stream', () =>
    withBed(1, async (bed) => {
      bed.add('api', server());
      bed.add('app', script(idleClient));
      bed.at(100, () => bed.kill('api'));
      await bed.runUntil(() => bed.exits.length > 0);
      expect(bed.printed()).toEqual(['end']);
    }));

  it('let keep-alive probes detect a partition', () =>
    withBed(1, async (bed) => {
      bed.add('api', script(`require('net').createServer().listen(80)`));
      bed.add('app', script(idleClient));
      bed.at(100, () => bed.cut('api', 'app'));
      await bed.runUntil(() => bed.exits.length > 0);
      expect(bed.printed()).toEqual(['read ETIMEDOUT']);
    }));
});

describe('modules that were imported outside the simulator', () => {
  it('reach the simulated network, with a new connection pool in each run', async () => {
    for (const seed of [1, 2]) {
      const answers: string[] = [];
      const get = () => http.get('http://api/', async (response) => answers.push(await text(response)));
      await withBed(seed, async (bed) => {
        bed.add('api', server());
        bed.add('clients', clients(get));
        await bed.runUntil(() => answers.length > 0);
      });
      expect(answers).toEqual(['api']);
    }
  });

  it('do not reach the real resolver', async () => {
    const { lookup } = dns.promises;
    const program = clients(() => void lookup('localhost').catch(() => {}));
    await expect(outputOf(program)).rejects.toThrow('app used a real DNS lookup');
    expect(await lookup('localhost', 4)).toEqual({ address: '127.0.0.1', family: 4 });
  });

  it('do not reach a real server, by a new connection or by an open one', async () => {
    let connections = 0;
    const real = net.createServer(() => connections++).listen(0, '127.0.0.1');
    await once(real, 'listening');
    const { port } = real.address() as net.AddressInfo;
    const open = net.connect(port, '127.0.0.1');
    await Promise.all([once(open, 'connect'), once(real, 'connection')]);
    onTestFinished(() => {
      open.destroy();
      real.close();
    });

    const source = `require('net').connect(${port}, '127.0.0.1').on('error', (error) => console.log(error.code))`;
    expect(await outputOf(script(source))).toEqual(['ECONNREFUSED']);
    await expect(outputOf(clients(() => open.write('a')))).rejects.toThrow('app used a real TCP socket');
    expect([connections, open.bytesRead]).toEqual([1, 0]);
  });
});

it.each([
  ['TLS on an open connection', `require('tls').connect({ socket: require('net').connect(443, 'app') })`],
  ['client certificates', `require('https').createServer({ requestCert: true }).listen(443)`],
  ['HTTP/2', `require('http2').connect('http://app')`],
  ['the Unix socket app.sock', `require('net').connect('app.sock')`],
  ['the Unix socket app.sock', `require('http').createServer().listen('app.sock')`],
  ['dgram.Socket.setBroadcast', `require('dgram').createSocket('udp4').setBroadcast(true)`],
  ['dns.setServers', `new (require('dns').Resolver)().setServers(['127.0.0.1'])`],
])('refuses %s in %s, even if the program catches the error', async (what, call) => {
  const source = `(async () => ${call})().catch(() => {})`;
  await expect(outputOf(script(source))).rejects.toThrow(`app used ${what}, which cannot be simulated.`);
});

it.each([
  ['fetch', `fetch('https://localhost').then((response) => response.text()).then(done)`],
  ['https.get', `https.get('https://localhost', (response) => response.on('data', (text) => done(String(text))))`],
])('serves HTTPS to %s, and says that it is not the real thing', async (_, request) => {
  const source = `const https = require('https'), done = (text) => { console.log(text); process.exit() };
    https.createServer(({ socket }, response) => response.end('encrypted: ' + socket.encrypted)).listen(443, () => ${request});`;
  expect(await runProject({ 'main.js': source })).toEqual({
    status: 0,
    lines: ['encrypted: true'],
    substitutions: ['TLS was neither encrypted nor verified'],
  });
});

it.each([
  ['https', 'http', 'ECONNRESET'],
  ['http', 'https', 'EPROTO'],
])('an %s server fails for an %s client', async (server, client, code) => {
  const source = `require('${server}').createServer((_, response) => response.end()).listen(8000, () =>
    require('${client}').get('${client}://localhost:8000').on('error', (error) => { console.log(error.code); process.exit() }));`;
  expect((await runProject({ 'main.js': source })).lines).toEqual([code]);
});

it('lets two servers start in one tick', async () => {
  const source = `for (const port of [3000, 9090]) require('http').createServer().listen(port); setTimeout(process.exit, 40_000);`;
  expect((await runProject({ 'main.js': source })).status).toBe(0);
});
