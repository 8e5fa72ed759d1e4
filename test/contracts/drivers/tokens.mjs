// A log over HTTP. Its first token ends after five records, and a request with that token then gets the status REFUSAL.
import { createServer } from 'node:http';

const records = [];
const token = () => (records.length < 5 ? 'first' : 'second');

const commands = {
  login: token,
  append: (value) => records.push(value) - 1,
  poll: (from) => records.map((value, offset) => ({ offset, value })).slice(Number(from), Number(from) + 100),
};

createServer(({ url, headers }, response) => {
  const [, command, input] = url.split('/').map(decodeURIComponent);
  if (command !== 'login' && headers.authorization !== token())
    return response.writeHead(Number(process.env.REFUSAL)).end();
  response.writeHead(200, { 'content-type': 'application/json' }).end(JSON.stringify(commands[command](input)));
}).listen(80);
