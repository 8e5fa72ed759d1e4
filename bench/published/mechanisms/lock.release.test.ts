import { outside, sh } from './outside.ts';

const install =
  'python3 -m pip install --no-deps --target app python-redis-lock==4.0.1 redis==5.2.1 async-timeout==5.0.1';

outside(
  'python-redis-lock',
  (folder) => {
    sh(folder, install);
  },
  {
    unchanged: {},
    'anyone releases': { variables: { BUG: 'anyone-releases' }, fails: 'locks/double-grant' },
    'no expiry': { variables: { BUG: 'no-expiry' }, fails: 'locks/deadlock' },
  },
);
