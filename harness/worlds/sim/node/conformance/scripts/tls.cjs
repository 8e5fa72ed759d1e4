// What libraries do when they are loaded.
const net = require('node:net');
const { PassThrough } = require('node:stream');
const tls = require('node:tls');
const { run } = require('./cases.cjs');

run({
  classes: () => [new net.Socket() instanceof tls.TLSSocket, tls.TLSSocket.prototype instanceof net.Socket],
  'internal class': () => new tls.TLSSocket(new PassThrough())._handle._parentWrap.constructor.name,
  constants: () => [tls.DEFAULT_MIN_VERSION, tls.rootCertificates.length > 0],
  context: () => tls.createSecureContext() instanceof tls.SecureContext,
});
