// Only names that need no name server, so that the real Node.js sends no query.
const dns = require('node:dns');
const { promisify } = require('node:util');
const { run } = require('./cases.cjs');

const lookup = promisify(dns.lookup);

run({
  localhost: () => lookup('localhost', 4),
  address: () => lookup('192.0.2.7'),
  all: () => lookup('127.0.0.1', { all: true }),
  'invalid family': () => lookup('localhost', 5),
  'result order': () => {
    dns.setDefaultResultOrder('ipv4first');
    return dns.promises.getDefaultResultOrder();
  },
  constants: () => [dns.NOTFOUND, dns.ADDRCONFIG],
});
