/** Every buggy variant gives the same bytes twice under its own faults. */
import { it } from 'vitest';
import { variantRuns } from '../testing/registries.ts';
import { expectRepeatable } from '../testing/repeatable.ts';

const buggy = variantRuns.filter(({ variant }) => variant === 'buggy');

it.each(buggy)('$pattern.id $flaw.name', (subject) => expectRepeatable(subject));
