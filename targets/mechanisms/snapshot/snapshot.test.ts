import { provePatterns } from '../testing/prove-patterns.ts';
import { snapshot } from './patterns.ts';

provePatterns(snapshot, [1, 2, 12]);
