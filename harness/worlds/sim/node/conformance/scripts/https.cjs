// What libraries do when they are loaded. A connection needs a certificate, so `net.test.ts` has those.
const http = require('node:http');
const https = require('node:https');
const { run } = require('./cases.cjs');

class Agent extends https.Agent {}

run({
  'own agent': () => [new Agent({ keepAlive: true }).defaultPort, new Agent() instanceof http.Agent],
  'default agent': () => [https.globalAgent.protocol, https.globalAgent.keepAlive],
});
