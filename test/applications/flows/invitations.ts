/** Mails an invitation's token to the service `inbox`, which runs this program too. */
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';

const tokens = new Set<string>();
const mails: { to: string; text: string }[] = [];

createServer(async (request, response) => {
  const { pathname, searchParams } = new URL(request.url ?? '/', 'http://site');
  const body = JSON.parse((await text(request)) || '{}');
  if (pathname === '/invitations') {
    const token = `invitation${tokens.size}`;
    tokens.add(token);
    const mail = JSON.stringify({ to: body.email, text: `Open /join?token=${token}` });
    await fetch('http://inbox:8080/deliver', { method: 'POST', body: mail });
  }
  if (pathname === '/deliver') mails.push(body);
  const isRefused = pathname === '/join' && !tokens.has(body.token);
  response.writeHead(isRefused ? 403 : 200, { 'content-type': 'application/json' });
  response.end(JSON.stringify(mails.filter(({ to }) => to === searchParams.get('to'))));
}).listen(8080);
