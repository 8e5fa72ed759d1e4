import { HarnessError } from '../harness/core/util/errors.ts';

/**
 * @param names in camel case
 * @param problem continues a sentence that starts with the flag
 * @throws HarnessError for the first of them that was given
 */
export function refuseFlags(flags: object, names: readonly string[], problem: string, hint: string): void {
  const given = names.find((name) => Reflect.get(flags, name) !== undefined);
  if (given === undefined) return;
  const flag = given.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);
  throw new HarnessError({ code: 'bad-usage', message: `--${flag} ${problem}.`, hint });
}
