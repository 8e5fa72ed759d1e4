import { outside } from './outside.ts';

outside('nginx-mirror', () => {}, {
  'passes with true promises': {},
  'alters the copies without `$request_uri`': { variables: { COPY_URI: '' }, fails: 'mirror/shadow-divergence' },
});
