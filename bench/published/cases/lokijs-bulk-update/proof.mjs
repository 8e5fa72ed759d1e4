import Loki from 'lokijs';
import { verdict } from './serve.mjs';

function wrongTables(atOnce) {
  let seed = 1,
    wrong = 0;
  const below = (n) => {
    seed = (seed * 48271) % 2147483647;
    return seed % n;
  };
  const keys = (list) => `${list.map(({ key }) => key).sort()}`;
  for (let table = 0; table < 50; table++) {
    const rows = new Loki('db').addCollection('rows', { indices: ['price'] });
    const all = Array.from({ length: 20 }, (_, key) => rows.insert({ key, price: below(3) }));
    for (let round = 0; round < 5; round++) {
      const chosen = all.filter(() => below(3) === 0);
      const change = (row) => Object.assign(row, { price: below(3) });
      if (atOnce) rows.update(chosen.map(change));
      else for (const row of chosen) rows.update(change(row));
    }
    if ([0, 1, 2].some((price) => keys(rows.find({ price })) !== keys(all.filter((row) => row.price === price))))
      wrong++;
  }
  return wrong;
}
verdict(
  wrongTables(true) > 0,
  `wrong searches in ${wrongTables(true)} of 50 tables after bulk updates, and in ${wrongTables(false)} after single ones`,
);
