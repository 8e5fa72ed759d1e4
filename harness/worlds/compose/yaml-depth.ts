/** Measures the nesting of YAML before it is parsed. The library recurses, and a stack overflow inside a regular expression aborts Node.js. */
import { Lexer, Parser } from 'yaml';
import { maxDepth } from '../../core/util/input-limits.ts';

/** The parser's stack also contains the document and a scalar. */
const ownEntries = 2;

export function isTooDeep(text: string): boolean {
  const parser = new Parser();
  for (const token of new Lexer().lex(text)) {
    Array.from(parser.next(token));
    if (parser.stack.length > maxDepth + ownEntries) return true;
  }
  return false;
}
