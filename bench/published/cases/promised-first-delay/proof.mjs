import retry from 'retry-as-promised';
import { verdict } from './serve.mjs';

const times = [];
await retry(
  async () => {
    times.push(Date.now());
    throw new Error('down');
  },
  { max: 3, backoffBase: 100, backoffExponent: 1.1 },
).catch(() => {});
verdict(
  times[1] - times[0] > 150,
  `pauses of ${times[1] - times[0]} and ${times[2] - times[1]} ms, where 100 and 158 are configured`,
);
