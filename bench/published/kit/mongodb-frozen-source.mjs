// Shows without pitchpole that a secondary keeps waiting for a sync source that freezes just as it connects to it.
// The primary and that secondary are then a connected majority, but acknowledge no write. It needs `mongod` on the PATH.
import { spawn } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { MongoClient } from 'mongodb';

const ports = { primary: 27_401, source: 27_402, secondary: 27_403 };
const proxyPort = 27_404;
const limitSeconds = 240;
const hostOf = (name) => `127.0.0.1:${name === 'source' ? proxyPort : ports[name]}`;

const folder = mkdtempSync(join(tmpdir(), 'frozen-source-'));
const servers = {};
const clients = {};
process.on('exit', () => {
  for (const server of Object.values(servers)) server.kill('SIGKILL');
  rmSync(folder, { recursive: true, force: true, maxRetries: 3 });
});
process.on('SIGINT', () => process.exit(130));
for (const [name, port] of Object.entries(ports)) {
  mkdirSync(join(folder, name));
  const flags = ['--replSet=test', '--bind_ip=127.0.0.1', `--port=${port}`, `--dbpath=${join(folder, name)}`];
  servers[name] = spawn('mongod', [...flags, '--oplogSize=50'], { stdio: 'ignore' });
  clients[name] = new MongoClient(`mongodb://127.0.0.1:${port}`, { directConnection: true });
}

// The proxy passes every byte on. It only notices the moment at which an oplog fetcher says hello.
let onFetcher = () => {};
createServer((socket) => {
  const upstream = connect(ports.source, '127.0.0.1');
  socket.once('data', (bytes) => bytes.includes('OplogFetcher') && onFetcher());
  socket.on('error', () => upstream.destroy()).pipe(upstream);
  upstream.on('error', () => socket.destroy()).pipe(socket);
}).listen(proxyPort, '127.0.0.1');

const admin = (name, command) => clients[name].db('admin').command(command);
const write = (w) =>
  clients.primary
    .db('test')
    .collection('values')
    .insertOne({}, { writeConcern: { w, wtimeoutMS: 2000 } })
    .then(
      () => true,
      () => false,
    );

for (const name of Object.keys(ports)) await admin(name, { ping: 1 });
const members = Object.keys(ports).map((name, _id) => ({ _id, host: hostOf(name), priority: _id === 0 ? 1 : 0 }));
await admin('primary', { replSetInitiate: { _id: 'test', members } });
while (!(await write(3))) await sleep(500);

let hasConnected = false;
onFetcher = () => {
  servers.source.kill('SIGSTOP');
  hasConnected = true;
};
while (!hasConnected) {
  await admin('secondary', { replSetSyncFrom: hostOf('source') });
  await write(1);
  await sleep(1000);
}

console.log(`The sync source is frozen. Writing for ${limitSeconds} s.`);
const frozenAt = Date.now();
const seconds = () => Math.round((Date.now() - frozenAt) / 1000);
while (seconds() < limitSeconds) {
  if (await write('majority')) {
    console.log(`A majority acknowledged a write after ${seconds()} s.`);
    process.exit(1);
  }
}
const { syncSourceHost, members: seen } = await admin('secondary', { replSetGetStatus: 1 });
console.log(
  `No majority has acknowledged a write for ${seconds()} s. The secondary still syncs from ${syncSourceHost}.`,
);
console.log(seen.map(({ name, stateStr }) => `${name}: ${stateStr}`).join('\n'));
process.exit(0);
