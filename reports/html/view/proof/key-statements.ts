/** Picks the few statements that tell the story of a finding, of the dozens that an ORM sends. */
import type { Comparison } from '../../../../harness/core/model/verdict.ts';

type Statement = Comparison['statements'][number];

/** With the commits and the faulted statement, this many fit on the first screen. */
const mostTelling = 6;
const fewStatements = 9;

/** The faulted statement, those on its table and row or on the table that differs, and the commits that follow them. */
export function keyStatements({ statements, requests, rows }: Comparison): readonly Statement[] {
  if (statements.length <= fewStatements) return statements;
  const hit = statements.find(({ fault }) => fault !== undefined);
  const differing: readonly (string | undefined)[] = rows[0]?.subject.split(/\W+/) ?? [];
  const value = hit?.text.match(/'[^']+'/)?.[0];
  const scoreOf = ({ text }: Statement): number => {
    const table = tableOf(text);
    const isOnHitTable = table !== undefined && table === tableOf(hit?.text ?? '');
    const isOnHitRow = isOnHitTable && value !== undefined && text.includes(value);
    const isWrite = /^\S+ (INSERT|UPDATE|DELETE|POST|PUT)/i.test(text);
    return 4 * Number(differing.includes(table)) + 2 * Number(isOnHitTable) + 2 * Number(isOnHitRow) + Number(isWrite);
  };
  const chosen = requests.flatMap((_, request) => {
    const own = statements.filter((statement) => statement.request === request);
    const telling = own
      .filter(({ text }, position) => own.findIndex((other) => other.text === text) === position)
      .sort((a, b) => scoreOf(b) - scoreOf(a))
      .slice(0, mostTelling / requests.length);
    const later = own.slice(own.findLastIndex((statement) => telling.includes(statement)));
    return [...telling, later.find(({ text }) => /^\S+ (COMMIT|ROLLBACK)/i.test(text))];
  });
  return statements.filter((statement) => statement === hit || chosen.includes(statement));
}

const tableOf = (text: string): string | undefined =>
  /\b(?:FROM|INTO|UPDATE) (?:["`]?\w+["`]?\.)?["`]?(\w+)/i.exec(text)?.[1];
