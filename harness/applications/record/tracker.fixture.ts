/** An issue tracker with small IDs, and a test suite for it whose tests share a login and a project. */
import { randomUUID } from 'node:crypto';
import type { Person, Routes } from './server.fixture.ts';

export function tracker(): Routes {
  const projects: string[] = [];
  const tickets: { readonly id: number; readonly title: string; readonly log: string[] }[] = [];
  return {
    'POST /login': () => Response.json({}, { headers: { 'set-cookie': `sid=${randomUUID()}` } }),
    'POST /projects': ({ body: { name = '' } }) => (projects.includes(name) ? 409 : { id: projects.push(name) }),
    'POST /projects/*/tickets': ({ body: { title = '' } }) =>
      tickets[tickets.push({ id: tickets.length + 1, title, log: [] }) - 1],
    'POST /tickets/*/*': ({ ids: [id, verb = ''], headers }) =>
      headers.cookie ? { count: tickets[Number(id) - 1]?.log.push(verb) } : 401,
    'GET /tickets/*': ({ ids: [id] }) => tickets[Number(id) - 1],
  };
}

/** Each test has ten requests. Five run at a time. */
export async function runSuite(send: Person, tests: number, shapes: number): Promise<void> {
  await send('POST /login', { username: 'ann', password: 'test-password' });
  const project = await send('POST /projects', { name: 'Website' });
  async function work(first: number): Promise<void> {
    for (let test = first; test < tests; test += 5) {
      const { id } = await send(`POST /projects/${project.id}/tickets`, { title: `Ticket for test ${test}` });
      const own = String(test % shapes).replace(/\d/g, (digit) => 'abcdefghij'.charAt(Number(digit)));
      for (const verb of ['assign', 'label', 'reply', 'estimate', 'start', 'review', 'close', `tag-${own}`])
        await send(`POST /tickets/${id}/${verb}`, { points: 3 });
      await send(`GET /tickets/${id}`);
    }
  }
  await Promise.all([0, 1, 2, 3, 4].map(work));
}
