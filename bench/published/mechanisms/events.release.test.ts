import { outside, sh } from './outside.ts';

outside(
  'bullmq',
  (folder) => {
    sh(folder, 'npm install --prefix app --ignore-scripts --no-audit bullmq@6.7.0 ioredis@6.0.0');
  },
  {
    'passes with true promises': {},
    'loses an event if the handler does not wait for its effect': {
      variables: { BUG: 'no-await' },
      fails: 'mails/event-loss',
    },
    'is not exactly-once without an idempotency key': {
      variables: { PROMISE: 'exactly-once' },
      fails: 'mails/event-duplication',
    },
  },
);
