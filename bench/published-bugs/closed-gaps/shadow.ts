/** Bugs in shadow traffic that were once missed, or found only by white-box rules. */
import { type Bug, oneEdit } from '../bug.ts';

export const shadow: readonly Bug[] = [
  oneEdit('slower-shadow-not-compared', 'a difference goes unreported whenever production responds before the shadow', {
    file: 'shadow.ts',
    from: 'copy = response;\n          compareIfComplete();',
    to: 'copy = response;',
  }),
  oneEdit('kill-switch-ignored', 'a share of 0 counts as unset, so mirroring cannot be turned off', {
    file: 'shadow.ts',
    from: 'random.chance(copiedShare)',
    to: 'random.chance(copiedShare || 1)',
  }),
  oneEdit('copies-unlimited', 'a hanging shadow gets a copy of every request', {
    file: 'shadow.ts',
    from: 'underWay < copies && ',
    to: '',
  }),
  oneEdit('wrong-field-compared', 'receipts are not compared, so a wrong one goes unreported', {
    file: 'shadow.ts',
    from: "field(real, 'receipt') === field(copy, 'receipt')",
    to: "field(real, 'swapped') === field(copy, 'swapped')",
  }),
];
