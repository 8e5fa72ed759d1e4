/** Bugs in `sampling` that the suite once missed, or found only in the nodes' own reports. */
import { type Bug, oneEdit } from '../bug.ts';

export const sampling: readonly Bug[] = [
  oneEdit('reservoir-favours-old', 'late events are less likely to be sampled than early ones', {
    file: 'samples.ts',
    from: 'random.int(0, seen - 1)',
    to: 'random.int(0, seen + size)',
  }),
  oneEdit(
    'count-survives-change',
    'after a change of settings, a sample is weighted by events that it does not represent',
    { file: 'sampling.ts', from: '      seen = 0;\n', to: '' },
  ),
  oneEdit('small-samples-ignored', 'an estimate leaves out quiet nodes', {
    file: 'sampling.ts',
    from: 'sampled > 0',
    to: 'sampled > 30',
  }),
  oneEdit('count-never-resent', 'one lost message makes an estimate fail', {
    file: 'sampling.ts',
    from: 'again: 100e6',
    to: 'again: 1000e6',
  }),
];
