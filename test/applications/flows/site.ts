/** A site with logins, forms and redirects, for the simulator. A session ends after as many requests as its argument says. */
import { createServer, type IncomingMessage } from 'node:http';

const lifetime = Number(process.argv[2] ?? Number.POSITIVE_INFINITY);
const sessions = new Map<string, { readonly user: string; left: number }>();
const orders: string[] = [];

type Answer = readonly [status: number, body: unknown, headers?: Record<string, string | string[]>];

const redirect = (location: string, status = 302, headers = {}): Answer => [status, '', { location, ...headers }];
const loginPage: Answer = [
  200,
  `<form action="/search"><input name="q"></form>
   <form method="POST" action="https://shop.example/enter"><input type="hidden" name="csrf" value="a&amp;b">
   <input name="name"><input type="password" name="pw"></form>`,
  { 'set-cookie': 'XSRF-TOKEN=csrf%3D0123456' },
];
const uploadPage = `<form method="post"><input type="file" name="photo"><input type="checkbox" name="off">
  <select name="size"><option>S<option selected>M</select><textarea name="note">none</textarea>
  <button name="do" value="save"></button><button name="do" value="delete"></button></form>`;

function newSession(user: string): string {
  const id = `session-${sessions.size}-of-${user}`;
  sessions.set(id, { user, left: lifetime });
  return id;
}

function answer({ method, url = '', headers }: IncomingMessage, body: string): Answer {
  const fields = new URLSearchParams(body);
  const [name, isRight] = [fields.get('name') ?? '', fields.get('pw') === 'open-sesame-1'];
  if (url === '/orders' && method === 'GET') return [200, orders];
  if (url === '/address') return [200, [headers.host, headers.origin]];
  if (url === '/setup') return [201, { product: 7 }];
  if (url === '/token') return isRight ? [200, { token: newSession(name) }] : [401, 'wrong password'];
  if (url === '/enter') {
    if (!isRight || fields.get('csrf') !== 'a&b') return loginPage;
    const attributes = 'Domain=shop.example; Secure; Expires=Fri, 01 Jan 2100 00:00:00 GMT';
    return redirect('http://localhost/missing', 302, {
      'set-cookie': [`a=b; ${attributes}`, `sid=${newSession(name)}`],
    });
  }
  if (url === '/missing') return [404, ''];
  const token = headers.authorization?.slice('Bearer '.length);
  const session = sessions.get(token ?? /sid=([^;]*)/.exec(headers.cookie ?? '')?.[1] ?? '');
  if (url.startsWith('/last/')) orders.push(url.slice('/last/'.length));
  if (session === undefined || session.left-- <= 0 || url.startsWith('/last/'))
    return token === undefined ? redirect('/enter?next=/') : [401, `${token} has expired`];
  if (url.startsWith('/to/')) return redirect(url.slice('/to/'.length), method === 'GET' ? 302 : 303);
  if (url === '/upload') return [200, method === 'GET' ? uploadPage : body];
  if (method === 'GET') return [200, { user: session.user, cookie: headers.cookie }];
  if (token === undefined && headers['x-xsrf-token'] !== 'csrf=0123456') return [403, 'no CSRF token'];
  return [201, { user: session.user, id: orders.push(url.slice('/orders/'.length)) }];
}

createServer(async (request, response) => {
  const [status, body, headers] = answer(request, Buffer.concat(await request.toArray()).toString());
  response.writeHead(status, headers).end(typeof body === 'string' ? body : JSON.stringify(body));
}).listen(8080);
