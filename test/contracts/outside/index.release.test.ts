import { outside, sh } from './outside.ts';

outside('buntdb', (folder) => sh(folder, 'CGO_ENABLED=0 go build -o server .'), {
  'passes with true promises': {},
  'finds wrong rows if a rebuild orders numbers as text': {
    variables: { BUG: 'rebuilds-as-text' },
    fails: 'table/corruption',
  },
});
