import { HarnessError } from '../../harness/core/util/errors.ts';

/**
 * Config files are not type-checked, and a misspelled limit would silently never fail.
 *
 * @throws HarnessError for an option that is not in `known`
 */
export function refuseUnknownOptions(checker: string, options: object, known: readonly string[]): void {
  const unknown = Object.keys(options).find((key) => !known.includes(key));
  if (unknown === undefined) return;
  throw new HarnessError({
    code: 'bad-usage',
    message: `Unknown option \`${unknown}\` for the checker \`${checker}\`.`,
    hint: `Use one of: ${known.join(', ')}.`,
  });
}
