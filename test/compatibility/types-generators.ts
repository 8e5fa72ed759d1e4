/** Every type that earlier releases exported from `pitchpole/generators`. The type check fails if one is missing. */
export type {
  Completed,
  Generator,
  GeneratorContext,
  IndependentOptions,
  Step,
  UntilOkOptions,
} from '../../api/generators.ts';
