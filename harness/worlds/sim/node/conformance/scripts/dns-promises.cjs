// Only names that need no name server, so that the real Node.js sends no query.
const dns = require('node:dns/promises');
const { run } = require('./cases.cjs');

run({
  localhost: () => dns.lookup('localhost', { family: 4 }),
  address: () => dns.lookup('192.0.2.7'),
  all: () => dns.lookup('127.0.0.1', { all: true }),
  'invalid name': () => dns.lookup(7),
  'same module': () => dns === require('node:dns').promises,
});
