/** Compares two pages by their visible texts. A list on a page grows with each replay, so only texts outside lists must be equal. */

import { library } from '#harness/service/library';
import type { Exchange } from '../capture/exchange.ts';
import type { Mismatch } from './json.ts';
import type { Renames } from './renames.ts';
import { general } from './values.ts';

interface Page {
  /** By the elements around them, such as `main div.notice p`. */
  readonly texts: ReadonlyMap<string, readonly string[]>;
  /** The texts of each `tr` and `li`. */
  readonly rows: readonly (readonly string[])[];
}

/** With more texts in equal elements, they are a list. */
const maxSingles = 4;
const errorElement = /(^|[ ._-])(errors?|errorlist|errornote|invalid|danger|failure)($|[ ._-])/;

export function pageMismatchesOf(recorded: Exchange, replayed: Exchange, renames: Renames, isOwn: boolean): Mismatch[] {
  const [before, after] = [pageOf(recorded).texts, pageOf(replayed).texts];
  const errors = [...after]
    .filter(([path]) => errorElement.test(path) && !before.has(path))
    .map(
      ([path, [text]]): Mismatch => ({
        path,
        recorded: undefined,
        replayed: text,
        severity: isOwn ? 'wrong' : 'minor',
      }),
    );
  const changed = [...before].flatMap(([path, texts]): Mismatch[] => {
    const others = after.get(path) ?? [];
    if (texts.length > maxSingles || others.length > texts.length) return [];
    const missing = texts.find((text) => !others.some((other) => renames.areEqual(text, other)));
    const added = others.find((other) => !texts.some((text) => renames.areEqual(text, other)));
    // A list may be about other data, and so may its count.
    const isNumberInRow =
      /(^| )(t[rd]|li)\b|nav|pagina/.test(path) && missing?.replace(/\d+|s\b/g, '') === added?.replace(/\d+|s\b/g, '');
    const isReplaced = isOwn && others.length === texts.length && !isNumberInRow;
    return missing === undefined
      ? []
      : [{ path, recorded: missing, replayed: added, severity: isReplaced ? 'suspect' : 'minor' }];
  });
  const kept = [...before.keys()].filter((path) => after.has(path));
  const isAnotherPage = isOwn && kept.length < before.size / 2;
  const page: Mismatch = {
    path: 'page',
    recorded: visibleText(recorded),
    replayed: visibleText(replayed),
    severity: 'wrong',
  };
  return [...errors, ...(isAnotherPage ? [page] : []), ...changed, ...inOwnRows(recorded, replayed, renames)];
}

/** The row of a list that has the recorded name must have the same words as the one with the fresh name. */
function inOwnRows(recorded: Exchange, replayed: Exchange, renames: Renames): Mismatch[] {
  const wordsOf = (row: readonly string[]): string =>
    row
      .map((text) => general(renames.unnamed(text)))
      .join(' ')
      .replace(/\S*(\d|‹id›)\S*/g, '#');
  const rowsWith = (name: string, page: Exchange) => pageOf(page).rows.filter((row) => row.includes(name));
  const names = new Map(renames.all.filter(({ isFresh }) => isFresh).map((one) => [one.recorded, one.replayed]));
  return [...names].flatMap(([name, fresh]): Mismatch[] => {
    const [[before], after] = [rowsWith(name, recorded), rowsWith(fresh, replayed)];
    if (before === undefined || after[0] === undefined || after.some((row) => wordsOf(row) === wordsOf(before)))
      return [];
    return [{ path: 'row', recorded: wordsOf(before), replayed: wordsOf(after[0]), severity: 'suspect' }];
  });
}

export const visibleText = (exchange: Exchange): string => [...pageOf(exchange).texts.values()].flat().join(' ');

const parsed = new WeakMap<Exchange, Page>();

function pageOf(exchange: Exchange): Page {
  const known = parsed.get(exchange);
  if (known !== undefined) return known;
  const texts = new Map<string, string[]>();
  const open: string[] = [];
  const rows: string[][] = [];
  const openRows: string[][] = [];
  let pending = '';
  function flush(): void {
    const [path, text] = [open.slice(-3).join(' '), pending.replace(/\s+/g, ' ').trim()];
    pending = '';
    if (text === '' || open.some((element) => /^(script|style|template|time)(\.|$)|\.hidden$/.test(element))) return;
    if (!texts.has(path)) texts.set(path, []);
    texts.get(path)?.push(text);
    openRows.at(-1)?.push(text);
  }
  const { Parser } = library<typeof import('htmlparser2')>('htmlparser2');
  new Parser(
    {
      onopentag(name, attributes) {
        flush();
        if (name === 'tr' || name === 'li') openRows.push([]);
        // A class with a digit is an ID, and those of `body` describe the browser.
        const classes =
          name === 'body' ? [] : (attributes.class?.split(/\s+/) ?? []).filter((one) => /^\D+$/.test(one));
        open.push([name, ...classes.slice(0, 2)].join('.'));
      },
      ontext(text) {
        pending += text;
      },
      onclosetag(name) {
        flush();
        if (name === 'tr' || name === 'li') rows.push(openRows.pop() ?? []);
        open.pop();
      },
      onend: flush,
    },
    { recognizeCDATA: true },
  ).end(exchange.response);
  parsed.set(exchange, { texts, rows });
  return { texts, rows };
}
