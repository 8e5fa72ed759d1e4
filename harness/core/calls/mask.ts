/** Calls are masked by the same definition as everything else. */
export { masked, maskSecrets, mentionsSecret } from '../secrets/classify.ts';
