// A rate limiter that admits every request.
import { createServer } from 'node:http';

createServer((_, response) => response.end('{}')).listen(8080);
