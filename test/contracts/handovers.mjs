// A queue and a fan-out with two permits. With BUG, one passes a returned permit to no call, and the other to two.
import { createServer } from 'node:http';

const hasBug = process.env.BUG === 'true';
const get = (host, key) => fetch(`http://${host}/${key}`).then((answer) => answer.json());

const waiters = [];
let free = 2;

function handOver() {
  while (free > 0 && waiters.length > 0) {
    const { admit, canceledAt } = waiters.shift();
    const isWanted = Date.now() < canceledAt;
    admit(isWanted);
    if (isWanted) free--;
    else if (hasBug) return;
  }
}

const routes = {
  async call(key, cancelAfter = Number.POSITIVE_INFINITY) {
    const turn = new Promise((admit) => waiters.push({ admit, canceledAt: Date.now() + Number(cancelAfter) }));
    handOver();
    if (!(await turn)) return;
    await get('dep-1', key);
    free++;
    handOver();
  },
  async query(key) {
    const first = get('dep-1', key).then(async () => {
      const third = get('dep-3', key);
      if (!hasBug) await third;
      await Promise.all([third, get('dep-4', key)]);
    });
    await Promise.all([first, get('dep-2', key)]);
  },
};

createServer(async (request, response) => {
  const [, route, ...rest] = request.url.split('/');
  await routes[route]?.(...rest);
  response.end();
}).listen(80);
