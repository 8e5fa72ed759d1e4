// A log, and locks that end with their connection. Each request and answer is a line of JSON.
import { appendFileSync, readFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { hostname } from 'node:os';
import { createInterface } from 'node:readline';

appendFileSync('/data/log', '');
const records = readFileSync('/data/log', 'utf8').split('\n').slice(0, -1);
const holders = new Map();

const commands = {
  leader: () => `${hostname()}:7000`,
  append(value) {
    appendFileSync('/data/log', `${value}\n`);
    return records.push(value) - 1;
  },
  poll: (from) => records.slice(from, from + 100).map((value, index) => ({ offset: from + index, value })),
  acquire(key, socket) {
    if (holders.get(key)?.destroyed !== false) holders.set(key, socket);
    return holders.get(key) === socket;
  },
  release: (key, socket) => holders.get(key) === socket && holders.delete(key),
};

createServer((socket) => {
  socket.on('error', () => {});
  createInterface(socket)
    .on('error', () => {})
    .on('line', (line) => {
      const [command, input] = JSON.parse(line);
      socket.write(`${JSON.stringify(commands[command](input, socket))}\n`);
    });
}).listen(7000);
