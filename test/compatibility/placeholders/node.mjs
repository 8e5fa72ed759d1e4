// Answers every request. With `/save`, it also writes a file for faults to damage.
import { mkdirSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';

createServer(({ url }, response) => {
  if (url === '/save') {
    mkdirSync('/data', { recursive: true });
    writeFileSync('/data/snapshot', 'state'.repeat(100));
  }
  setTimeout(() => response.end(), url === '/slowly' ? 500 : 0);
}).listen(80);
