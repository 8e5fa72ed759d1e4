/** Whole recordings. The server says whether the finished flow does the task. */

import { createHash, randomUUID } from 'node:crypto';
import { expect, onTestFinished, test } from 'vitest';
import type { Change } from '../../changes/source.ts';
import { warningsAbout } from '../check/explain.ts';
import { type Person, personAt, type Routes, serve } from '../server.fixture.ts';
import { recordInProcess } from '../testing.ts';
import { runSuite, tracker } from '../tracker.fixture.ts';

async function record(
  routes: Routes,
  task: (send: Person, other: Person, inbox: Person) => Promise<unknown>,
  rows?: Change[],
) {
  const [app, mail] = [await serve(routes), await serve(routes)];
  const servers = { addresses: { app: app.address, mail: mail.address }, drain: rows && (async () => rows.splice(0)) };
  const outcome = await recordInProcess(servers, (urlOf) =>
    task(personAt(urlOf('app')), personAt(urlOf('app')), personAt(urlOf('mail'))),
  );
  for (const { close } of [app, mail, outcome]) onTestFinished(close);
  return outcome;
}

/** The server adds an object to `done` whenever the task has been done on it. */
async function expectRight(done: unknown[], ...given: Parameters<typeof record>): Promise<string> {
  const { errors, runAgain, config } = await record(...given);
  expect(errors, config).toEqual([]);
  const earlier = done.splice(0);
  await runAgain();
  expect(new Set(done.filter((one) => !earlier.includes(one))).size, config).toBe(2);
  return config;
}

const withCookie = (sid: string): Response => Response.json({}, { headers: { 'set-cookie': `sid=${sid}` } });

test('fresh values are found by their refusals, also behind the status 200 and in a fixed format', async () => {
  const done: unknown[] = [];
  const taken = new Set<unknown>();
  const routes: Routes = {
    'POST /lockers'({ body: { name, hall, tag = '' } }) {
      if (name !== 'small') return { ok: false, error: 'no such size' };
      if (!/^[A-Z]{2}-\d{3}$/.test(tag)) return { ok: false, error: 'bad format' };
      if (taken.has(hall) || taken.has(tag)) return { ok: false, error: 'in use' };
      taken.add(hall).add(tag);
      done.push(tag);
      return { ok: true };
    },
  };
  const config = await expectRight(done, routes, (send) =>
    send('POST /lockers', { name: 'small', hall: 'north', tag: 'AB-123' }),
  );
  expect(config).toContain("freshLike('AB-123', key)");
});

test('of four equal numbers, two are IDs of different things and two are constants', async () => {
  const done: unknown[] = [];
  let [vans, drivers] = [0, 0];
  const routes: Routes = {
    'POST /vans': () => ({ id: ++vans }),
    'POST /drivers': () => ({ id: ++drivers }),
    'POST /tours'({ body }) {
      const { vehicle, by, depotId, days } = Object(body);
      if (vehicle > vans || by > drivers) return 422;
      if (vehicle === vans && by === drivers && depotId === 1 && days === 1) done.push(vehicle);
      return { depot: depotId === 1 ? 'north' : 'south', isFirstTour: vehicle === vans, isRested: by === drivers };
    },
  };
  await expectRight(done, routes, async (send) => {
    const [van, driver] = [await send('POST /vans', {}), await send('POST /drivers', {})];
    await send('POST /tours', { vehicle: van.id, by: driver.id, depotId: 1, days: 1 });
  });
});

test('a number is an ID if the newest ID is accepted and a higher one is not, although no answer shows it', async () => {
  const done: unknown[] = [];
  let rooms = 0;
  const routes: Routes = {
    'POST /rooms': () => ({ id: ++rooms }),
    'POST /talks': ({ body }) => (Number(body.venue) > rooms ? 422 : done.push(body.venue) && {}),
  };
  const config = await expectRight(done, routes, async (send) =>
    send('POST /talks', { venue: (await send('POST /rooms', {})).id, hours: 1 }),
  );
  expect(config).toContain('hours: 1');
});

test('a number that works both as a constant and as a new ID is named', async () => {
  let rooms = 0;
  const routes: Routes = {
    'POST /rooms': () => ({ id: ++rooms }),
    'POST /talks': ({ body }) => (Number(body.author) > rooms ? 422 : {}),
  };
  const { flows } = await record(routes, (send) =>
    send('POST /rooms', {}).then(() => send('POST /talks', { author: 1 })),
  );
  expect(flows.flatMap(({ trial }) => warningsAbout(trial.plan))).toEqual([
    expect.stringMatching(/`author` as the ID from .* always 1/),
  ]);
});

test('a link in a growing list is found by the name in its row, and is a step because it changes a row', async () => {
  const done: unknown[] = [];
  const rows: Change[] = [];
  const notes: { title: string; proof: string }[] = [];
  const routes: Routes = {
    'GET /': () =>
      `<form method="post"><input name="title"></form>${notes.map(({ title, proof }, at) => `<li>${title} <a href="/pin?note=${at + 1}&amp;proof=${proof}">Pin</a>`).join('')}`,
    'POST /'({ body: { title = '' } }) {
      notes.push({ title, proof: randomUUID() });
      return new Response(null, { status: 302, headers: { location: '/' } });
    },
    'GET /pin'({ query }) {
      const note = notes[Number(query.note) - 1];
      if (note === undefined || note.proof !== query.proof) return 403;
      rows.push({ table: 'pins', row: { title: note.title }, isNew: true });
      done.push(note);
      return 'Pinned';
    },
  };
  async function task(send: Person) {
    await send('GET /');
    const page = await send<string>('POST /', new URLSearchParams({ title: 'Buy tea' }));
    await send(`GET ${/\/pin[^"]*/.exec(page)?.[0].replace('amp;', '')}`);
  }
  expect(await expectRight(done, routes, task, rows)).toContain(".step('pin'");
});

test('a value that only the rows show to be stale becomes fresh', async () => {
  const done: unknown[] = [];
  const rows: Change[] = [];
  const topics = new Set<string>();
  const routes: Routes = {
    'POST /subscribe'({ body: { topic = '' } }) {
      if (!topics.has(topic)) rows.push({ table: 'topics', row: { topic }, isNew: true });
      topics.add(topic);
      done.push(topic);
      return {};
    },
  };
  await expectRight(done, routes, (send) => send('POST /subscribe', { topic: 'weather' }), rows);
});

test('two people have a session each, and a late mail is waited for', async () => {
  const done: unknown[] = [];
  const people = new Map<unknown, unknown>();
  const mails: { to: unknown; text: string; looks: number }[] = [];
  const routes: Routes = {
    'POST /register'({ body }) {
      const sid = randomUUID();
      people.set(`sid=${sid}`, body.email);
      return withCookie(sid);
    },
    'POST /invitations': ({ body }) =>
      mails.push({ to: body.email, text: `Open /join/${randomUUID()} now`, looks: 0 }) && {},
    'GET /inbox': () => mails.filter((mail) => mail.looks++ > 0).map(({ to, text }) => ({ to, text })),
    'POST /join/*'({ ids: [code = ''], headers }) {
      const mail = mails.find(({ text, to }) => text.includes(code) && to === people.get(headers.cookie));
      return mail === undefined ? 403 : done.push(mail) && {};
    },
  };
  const config = await expectRight(done, routes, async (host, guest, inbox) => {
    await guest('POST /register', { email: 'guest@example.com', password: 'test-password' });
    await host('POST /register', { email: 'host@example.com', password: 'test-password' });
    await host('POST /invitations', { email: 'guest@example.com' });
    await inbox('GET /inbox');
    await guest(`POST ${/\/join\S+/.exec(JSON.stringify(await inbox('GET /inbox')))}`, {});
  });
  expect(config).toContain("session('guest')");
  expect(config).not.toContain('test-password');
});

test('the first account is created in `setup` if that works only once', async () => {
  const done: unknown[] = [];
  let owner: string | undefined;
  const routes: Routes = {
    'POST /owner'({ body }) {
      if (owner !== undefined) return 403;
      owner = body.email;
      return {};
    },
    'POST /login': ({ body }) => (body.email === owner ? withCookie(randomUUID()) : 401),
    'POST /notes': ({ body, headers }) => (headers.cookie ? done.push(body.title) && {} : 401),
  };
  const config = await expectRight(done, routes, async (send) => {
    for (const path of ['/owner', '/login'])
      await send(`POST ${path}`, { email: 'ann@example.com', password: 'test-password' });
    await send('POST /notes', { title: 'Plan' });
  });
  expect(config).toContain("setup: ({ post }) => post('/owner'");
});

test('a flow that cannot be repaired names its step and value, and the other flow stays', async () => {
  const sign = (id = ''): string => createHash('sha1').update(id).digest('hex');
  const routes: Routes = {
    'POST /*': () => ({ id: randomUUID() }),
    'POST /*/*/pay': ({ ids, body }) => ({ state: body.proof === sign(ids[1]) ? 'paid' : 'ignored' }),
    'POST /*/*/send': () => ({}),
  };
  const { errors, flows } = await record(routes, async (send) => {
    const { id } = await send('POST /bills', {});
    await send(`POST /bills/${id}/pay`, { proof: sign(id) });
    await send(`POST /letters/${(await send('POST /letters', {})).id}/send`, {});
  });
  expect(flows.map(({ name }) => name)).toEqual(['pay', 'send']);
  expect(errors).toEqual([expect.stringContaining('The step `pay` answered "ignored" instead of "paid" in `state`.')]);
});

test('parallel tests that share a login and a project become one flow for each shape', async () => {
  const { flows, errors, config } = await record(tracker(), (send) => runSuite(send, 10, 2));
  expect(errors).toEqual([]);
  expect(flows.map(({ name }) => name).sort()).toEqual(['tag-a', 'tag-b']);
  expect(config.match(/'createProject'|'\/login'/g)).toEqual(["'createProject'", "'createProject'", "'/login'"]);
  expect(config.match(/points: 3/g)).toHaveLength(16);
});

test.each([
  ['a list in the query', (id: unknown) => [`POST /tickets/close?ids=${id},0`, {}] as const],
  ['a list in the body', (id: unknown) => ['POST /tickets/close', { selected: [id] }] as const],
])('an ID in %s comes from its output, although the recorded one is accepted too', async (_, closing) => {
  const done: unknown[] = [];
  let tickets = 0;
  const routes: Routes = {
    'POST /tickets': () => ({ id: ++tickets }),
    'POST /tickets/close': ({ query, body }) => done.push(String(query.ids ?? body.selected)) && {},
  };
  await expectRight(done, routes, async (send) => {
    const [line, body] = closing((await send('POST /tickets', { title: 'Printer' })).id);
    await send(line, body);
  });
});

test('of the forms in a table, that of the own row is sent, although it was the only one', async () => {
  const done: unknown[] = [];
  const titles: unknown[] = [];
  const rowOf = (title: unknown, at: number) =>
    `<tr><td>${title}<td><form method="post" action="/done"><input type="hidden" name="id" value="${at + 1}"></form></tr>`;
  const routes: Routes = {
    'GET /': () => `<table>${titles.map(rowOf).join('')}</table>`,
    'POST /todos': ({ body }) => titles.push(body.title) && {},
    'POST /done': ({ body }) => done.push(body.id) && 'Done',
  };
  await expectRight(done, routes, async (send) => {
    await send('POST /todos', { title: 'Buy tea' });
    await send('GET /');
    await send('POST /done', new URLSearchParams({ id: '1' }));
  });
});

test('a page whose name was typed into the address is new in each run', async () => {
  const done: unknown[] = [];
  const routes: Routes = {
    'GET /wiki/*': () => '<form method="post"><textarea name="text"></textarea></form>',
    'POST /wiki/*': ({ ids }) => done.push(ids[0]) && 'Saved',
  };
  await expectRight(done, routes, async (send) => {
    await send('GET /wiki/ReleaseNotes');
    await send('POST /wiki/ReleaseNotes', new URLSearchParams({ text: 'Soon' }));
  });
});

test('a difference is not repaired by going back to the recorded data', { tags: 'release' }, async () => {
  const states = new Map<unknown, string>();
  const routes: Routes = {
    'POST /doors': ({ body }) => states.set(body.name, states.get(body.name) ?? 'open') && {},
    'POST /close': ({ body }) => states.set(Buffer.from(body.door ?? '', 'base64').toString(), 'closed') && {},
    'GET /doors/*': ({ ids }) => ({ state: states.get(ids[0]) }),
  };
  const { errors } = await record(routes, async (send) => {
    await send('POST /doors', { name: 'front' });
    await send('POST /close', { door: btoa('front') });
    await send('GET /doors/front');
  });
  expect(errors).toEqual([expect.stringContaining('answered "open" instead of "closed"')]);
});

test("a write whose recorded rows are another request's is right if it stores the fresh name", async () => {
  const done: unknown[] = [];
  const rows: Change[] = [];
  const routes: Routes = {
    'POST /tags'({ body: { name = '' } }) {
      rows.push(
        name === 'Recipes'
          ? { table: 'cache', row: { feed: 'news' }, isNew: true }
          : { table: 'tags', row: { name }, isNew: true },
      );
      return done.push(name) && {};
    },
  };
  await expectRight(done, routes, (send) => send('POST /tags', { name: 'Recipes' }), rows);
});
