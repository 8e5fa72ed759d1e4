// Connections are refused. This is what libraries do when they are loaded or configured without HTTP/2.
const http2 = require('node:http2');
const { run } = require('./cases.cjs');

run({
  constants: () => [http2.constants.HTTP2_HEADER_PATH, typeof http2.sensitiveHeaders],
  classes: () => [{} instanceof http2.Http2ServerRequest, {} instanceof http2.Http2ServerResponse],
});
