import { outside, sh } from './outside.ts';

function install(folder: string): void {
  sh(folder, 'python3 -m pip install --no-deps --target app pybreaker==1.4.1');
}

outside('pybreaker', install, {
  'passes with true promises': {},
  'opens needlessly if client errors count': {
    variables: { BUG: 'counts-client-errors' },
    fails: 'shop/false-positive',
  },
});
