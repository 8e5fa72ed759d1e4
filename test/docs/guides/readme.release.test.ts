import { join } from 'node:path';
import { copyCheckout } from '../../testing/checkout.ts';
import { follow } from './follow.ts';

// A fresh copy of the repository is next to the project.
follow('../../README.md', (folder) => copyCheckout(join(folder, '../pitchpole')));
