import { outside, sh } from './outside.ts';

outside(
  'opentelemetry',
  (folder) => {
    sh(folder, 'python3 -m pip install --target app opentelemetry-sdk==1.46.2');
  },
  {
    'passes with true promises': {},
    'is biased if the span of an error is never ended': {
      variables: { BUG: 'error-skips-end' },
      fails: 'traces/biased-sample',
    },
  },
);
