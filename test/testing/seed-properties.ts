/** Property tests check how often each verdict came. With the few cases of a sample, that would fail by chance. */
import * as fc from 'fast-check';
import { isSample } from './sample.ts';

if (isSample) fc.configureGlobal({ seed: 1 });
