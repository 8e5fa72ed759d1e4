import { outside } from './outside.ts';

outside('redis-rdb', () => {}, {
  'passes with true promises': {},
  'loses transfers that no snapshot has': { variables: { LOSES: 'nothing' }, fails: 'bank/corruption' },
});
