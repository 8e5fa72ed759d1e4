/** Labels and excerpts of SQL statements and their results. */
import { masked, maskSecrets, mentionsSecret } from '../secrets/classify.ts';
import { type DecodedReply, type Exchange, type Exchanges, maxExcerpt } from './protocol.ts';

export interface Statement {
  /** Undefined for a ping. */
  readonly label: string | undefined;
  readonly text: string;
  /** It names a secret. Which of its values that is cannot be told, so all are masked. */
  readonly hasSecret: boolean;
}

/** Comments and string literals, which may be cut off. */
const literals = {
  postgres:
    /--.*|\/\*[\s\S]*?(?:\*\/|$)|\b[eE]'(?:[^'\\]|\\[\s\S]|'')*'?|'(?:[^']|'')*'?|(\$(?:[a-z_]\w*)?\$)[\s\S]*?(?:\1|$)/gi,
  mysql: /(?:-- |#).*|\/\*[\s\S]*?(?:\*\/|$)|'(?:[^'\\]|\\[\s\S]|'')*'?|"(?:[^"\\]|\\[\s\S]|"")*"?/g,
};
const ping = /^[\s;]*(select\s+1(\s+from\s+dual)?|do\s+1)?[\s;]*$/i;
const name = String.raw`([a-z_][\w$.]{0,62})`;
const write = new RegExp(
  String.raw`\b(?:(insert|replace|merge)\s+(?:(?:ignore|into|low_priority)\s+)*|(?<!(?:for|key|do)\s)(update)\s+(?:(?:only|ignore|low_priority)\s+)*|(delete)\s[^;]{0,80}?\bfrom\s+(?:only\s+)?)${name}`,
  'i',
);
const source = new RegExp(String.raw`\bfrom\s+${name}`, 'i');
const routine = new RegExp(String.raw`^\W*\w+\s+${name}\s*\(`, 'i');
const synonyms: Readonly<Record<string, string>> = { START: 'BEGIN', END: 'COMMIT', ABORT: 'ROLLBACK', WITH: 'SELECT' };
const maxLabelParts = 4;

export function parseStatement(sql: string, dialect: keyof typeof literals): Statement {
  const bare = sql.replace(literals[dialect], ' ').replace(/["`]/g, '');
  const hasSecret = mentionsSecret(bare) || /\bidentified\s/i.test(bare);
  const text = shortened((hasSecret ? sql.replace(literals[dialect], `'${masked}'`) : sql).trim());
  if (ping.test(bare.trim().slice(0, 100))) return { label: undefined, text, hasSecret };
  const parts = new Set(bare.split(';').flatMap((part) => labelOf(part) ?? []));
  return { label: [...parts].slice(0, maxLabelParts).join('; ') || 'query', text, hasSecret };
}

/** Keeps both ends of a long statement and leaves room for its parameters, because its values tell one call from another. */
function shortened(sql: string): string {
  const half = maxExcerpt * 0.35;
  if (sql.length <= 2 * half) return sql;
  // Half a token would not be recognized later.
  const safe = maskSecrets(sql);
  return safe.length <= 2 * half ? safe : `${safe.slice(0, half)} … ${safe.slice(-half)}`;
}

function labelOf(sql: string): string | undefined {
  const verb = /[a-z]{2,20}/i.exec(sql)?.[0].toUpperCase();
  if (verb === undefined) return undefined;
  const written = /^(INSERT|REPLACE|MERGE|UPDATE|DELETE|WITH)$/.test(verb) ? write.exec(sql) : null;
  if (written !== null) return `${(written[1] ?? written[2] ?? written[3])?.toUpperCase()} ${written[4]}`;
  const label = synonyms[verb] ?? verb;
  if (label !== 'SELECT' && label !== 'CALL') return label;
  // The table of the outer query comes before those of subqueries, and `extract(day from x)` has none.
  const outer = sql.replace(/\([^()]*\)/g, ' ');
  const object = (source.exec(outer) ?? source.exec(sql) ?? routine.exec(sql))?.[1];
  return object === undefined ? label : `${label} ${object}`;
}

/** Stands for a statement that was prepared before the connection was first seen. */
export const unknownStatement: Statement = { label: 'EXECUTE', text: 'a prepared statement', hasSecret: true };

export function openStatement(
  exchanges: Exchanges,
  { label, text, hasSecret }: Statement,
  parameters: readonly string[] = [],
): Exchange | undefined {
  if (label === undefined) return undefined;
  if (parameters.length === 0) return exchanges.open(label, text);
  return exchanges.open(label, `${text} -- ${hasSecret ? masked : parameters.join(', ')}`);
}

/** The result of a statement, collected from several messages. */
export interface SqlResult {
  /** The first rows as text. */
  shown: string;
  /** The number of rows that were returned or changed. Undefined if the statement has no such count. */
  rows: number | undefined;
  status: string;
  error: string | undefined;
}

export const emptyResult = (): SqlResult => ({ shown: '', rows: undefined, status: '', error: undefined });

/** @param values Not called once the excerpt is full. */
export function addRow(result: SqlResult, columns: readonly string[], values: () => readonly string[]): void {
  result.rows = (result.rows ?? 0) + 1;
  if (result.shown.length > maxExcerpt || columns.length === 0) return;
  const fields = values().map((value, index) => {
    const column = columns[index];
    return `${column ?? '?'}=${column === undefined || mentionsSecret(column) ? masked : value}`;
  });
  result.shown += ` (${fields.join(', ')})`;
}

export function replyOf({ shown, rows, status, error }: SqlResult, { hasSecret }: Statement): DecodedReply {
  // An error message may quote the statement's values.
  if (error !== undefined) return { text: hasSecret ? error.replace(/["'].*/s, masked) : error, isError: true };
  return { text: shown === '' || hasSecret ? status : `${status}:${shown}`, isEmpty: rows === 0 };
}
