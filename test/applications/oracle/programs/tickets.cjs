// A ticket office on PostgreSQL or MariaDB. Its design says what `POST /act` and `GET /show` do, and whether they have their bug.
const { kind, isBuggy, column, stock, status, store } = JSON.parse(process.argv[2]);
const login = { host: 'db', password: 'example-password' };
const isPostgres = store === 'postgres';
const pool = isPostgres
  ? new (require('pg').Pool)({ ...login, user: 'postgres' })
  : require('mysql2/promise').createPool({ ...login, user: 'root', database: 'app' });
const cache = kind.endsWith('cache') && new (require('ioredis').Redis)({ host: 'cache' });

const numbered = (text) => text.split('?').reduce((all, part, index) => `${all}$${index}${part}`);
const over =
  (client) =>
  async (text, ...values) =>
    isPostgres ? (await client.query(numbered(text), values)).rows : (await client.query(text, values))[0];
const sql = over(pool);

const inTransaction = (work) => async (request) => {
  const client = await (isPostgres ? pool.connect() : pool.getConnection());
  const query = over(client);
  try {
    await query('BEGIN');
    const result = await work(request, query);
    await query('COMMIT');
    return result;
  } catch (error) {
    await query('ROLLBACK');
    throw error;
  } finally {
    client.release();
  }
};

function refuse(code = status, message = 'refused') {
  throw Object.assign(new Error(message), { status: code });
}

const eventOf = async (id, query = sql, isLocked = false) =>
  (await query(`SELECT * FROM events WHERE id = ? ${isLocked ? 'FOR UPDATE' : ''}`, id))[0] ?? refuse(404);
const ticketsOf = (id, query = sql) => query('SELECT * FROM tickets WHERE event = ? ORDER BY id', id);
const issue = async (id, query = sql, number = 0) =>
  (await query(`INSERT INTO tickets (event, ${column}) VALUES (?, ?) RETURNING id, ${column}`, id, number))[0];
const take = (id, query = sql, count = 1) =>
  query(`UPDATE events SET ${column} = ${column} - ? WHERE id = ?`, count, id);

/** Resolves to whether the pass is new. MariaDB quotes the token in its error. */
async function createPass(name, onError) {
  const [token, known] = [
    `canary-${String(name).replace('-', '')}`,
    await sql('SELECT 1 FROM passes WHERE name = ?', name),
  ];
  return (
    known.length === 0 &&
    sql('INSERT INTO passes (name, api_token) VALUES (?, ?)', name, token).catch((error) => isBuggy && onError(error))
  );
}
const crash = (error) => Promise.reject(error);

const sell = inTransaction(async ({ id }, query) => {
  if ((await eventOf(id, query, !isBuggy))[column] < 1) refuse();
  await take(id, query);
});
const takeAll = inTransaction(async ({ ids }, query) => {
  for (const id of isBuggy ? ids : ids.toSorted()) await take(id, query);
});
const cached = (idOf) => ({
  act: ({ id }) =>
    take(idOf(id))
      .then(() => cache.del(`event:${idOf(id)}`))
      .then(() => ({})),
  async show(id) {
    const known = await cache.get(`event:${idOf(id)}`);
    if (known) return JSON.parse(known);
    const event = await eventOf(idOf(id));
    await cache.set(`event:${idOf(id)}`, JSON.stringify(event), 'EX', isBuggy ? 3600 : 3);
    return event;
  },
});
const seeded = 1;

const kinds = {
  'server-error': { act: async ({ name }) => void ((await createPass(name, crash)) || refuse()) },
  'quoted-error': { act: async ({ name }) => void (await createPass(name, ({ message }) => refuse(400, message))) },
  'two-winners': {
    act: inTransaction(async ({ id }, query) => {
      await eventOf(id, query, !isBuggy);
      return (await ticketsOf(id, query)).length > 0 ? refuse() : issue(id, query);
    }),
  },
  // The sound form has the same window, but only sets a flag.
  claim: {
    async act({ id, user }) {
      if ((await eventOf(id)).state) refuse();
      await sql('UPDATE events SET state = ? WHERE id = ?', isBuggy ? user : 'closed', id);
    },
  },
  'duplicate-value': {
    act: inTransaction(async (_, query) => {
      await eventOf(seeded, query, !isBuggy);
      const ticket = await issue(seeded, query, (await ticketsOf(seeded, query)).length + 100);
      return { reference: `T-00${ticket[column]}` };
    }),
  },
  late: {
    act: inTransaction(async ({ id }, query) =>
      (await eventOf(id, query, !isBuggy)).state ? refuse() : issue(id, query),
    ),
    close: inTransaction(async ({ id }, query) => {
      await eventOf(id, query, true);
      const sold = (await ticketsOf(id, query)).length || refuse();
      await query('UPDATE events SET state = ? WHERE id = ?', `${sold} sold`, id);
    }),
  },
  'lock-order': {
    act: ({ id }) => takeAll({ ids: [id, seeded] }),
    close: ({ id }) => takeAll({ ids: [seeded, id] }),
  },
  'reversed-list': { act: takeAll },
  'swapped-fields': { act: ({ id, to }) => takeAll({ ids: [id, to] }) },
  'first-visit': { show: (id) => createPass(id, crash).then(() => eventOf(id)) },
  'first-use': { show: (id) => createPass('site', crash).then(() => eventOf(id)) },
  'default-row': {
    show: inTransaction(async (_, query) => {
      await eventOf(seeded, query, !isBuggy);
      if ((await ticketsOf(seeded, query)).length === 0) await issue(seeded, query);
      return ticketsOf(seeded, query);
    }),
  },
  'on-demand': {
    show: inTransaction(async (id, query) => {
      await eventOf(id, query, !isBuggy);
      return { ticket: ((await ticketsOf(id, query))[0] ?? (await issue(id, query))).id };
    }),
  },
  // The sound form knows a visitor only by a cookie, so two first visits are two visitors.
  'guest-cart': {
    async show(id, { headers }, response) {
      const known = isBuggy ? (await ticketsOf(id))[0]?.id : headers.cookie?.split('=')[1];
      const ticket = Number(known ?? (await issue(id)).id);
      if (!isBuggy) response.setHeader('set-cookie', `ticket=${ticket}; Path=/`);
      return { ticket };
    },
  },
  'own-cache': cached((id) => id),
  'shared-cache': cached(() => seeded),
  stock: { act: sell },
  quota: {
    act: inTransaction(async ({ id }, query) => {
      await eventOf(id, query, !isBuggy);
      return (await ticketsOf(id, query)).length >= 4 ? refuse() : issue(id, query);
    }),
  },
  'seeded-stock': { act: () => sell({ id: seeded }) },
};

const routes = {
  open: async ({ places = stock }) => (await sql(`INSERT INTO events (${column}) VALUES (?) RETURNING id`, places))[0],
  act: async ({ id }) => void (await take(id)),
  show: (id) => eventOf(id),
  ...kinds[kind],
};

async function serve(request, response) {
  let text = '';
  for await (const chunk of request) text += chunk;
  const [, route, id] = request.url.split('/');
  try {
    const body = await routes[route](id ?? { ...JSON.parse(text), user: request.headers['x-user'] }, request, response);
    response.end(JSON.stringify(body ?? {}));
  } catch (error) {
    response.writeHead(error.status ?? 500).end(error.status && error.message);
  }
}

async function start() {
  await sql(`CREATE TABLE events (id serial PRIMARY KEY, ${column} int, state text)`);
  await sql(`CREATE TABLE tickets (id serial PRIMARY KEY, event int, ${column} int)`);
  await sql('CREATE TABLE passes (name text, api_token varchar(60) UNIQUE)');
  await routes.open({ places: kind === 'seeded-stock' ? 70 : 900_000 });
  require('node:http').createServer(serve).listen(8080);
}
void start();
