/** Every type that earlier releases exported from `pitchpole/test`. The type check fails if one is missing. */
export type { HoldsOptions } from '../../api/test.ts';
