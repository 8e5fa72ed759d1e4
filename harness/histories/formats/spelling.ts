/**
 * Normalizes a word that a person or a spreadsheet wrote: `"OK"`, `" ok "`, `ok.`, `":ok"` and full-width letters all become
 * `ok`. Readers call this only after an exact match has failed, so well-formed files are not slowed down.
 */
export function plainWord(text: string): string {
  return text
    .normalize('NFKC')
    .trim()
    .replace(/^:|\.$/g, '')
    .toLowerCase();
}

/** Parses an integer that was written as a string. Returns undefined unless it is a safe integer. */
export function wholeNumber(text: string): number | undefined {
  const plain = text.normalize('NFKC').trim();
  if (!/^-?(0|[1-9]\d*)(\.0+)?$/.test(plain)) return undefined;
  const number = Number(plain);
  return Number.isSafeInteger(number) ? 0 + number : undefined;
}

/** Normalizes the name of an action, but keeps camel case such as `compareAndSet`. */
export const plainAction = (name: string): string =>
  /^[a-z][a-z0-9-]*$/.test(name) || /\p{Ll}\p{Lu}/u.test(name) ? name : plainWord(name);
