import { outside, sh } from './outside.ts';

outside(
  'bytewax',
  (folder) => {
    sh(
      folder,
      'python3 -m pip install --python-version 3.11 --only-binary :all: --target app bytewax==0.21.1 redis==5.2.1 async-timeout==5.0.1',
    );
  },
  {
    'passes with true promises': {},
    'loses events if the source ignores its saved offset': {
      variables: { BUG: 'resumes-at-end' },
      fails: 'sums/state-loss',
    },
  },
);
