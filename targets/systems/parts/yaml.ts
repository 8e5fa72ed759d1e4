/** Parses a user's YAML file as etcd and Envoy do: a key may be repeated. */
import { type Document, Lexer, Parser, parseDocument } from 'yaml';

/** The library recurses, and a stack overflow inside a regular expression aborts Node.js. */
const maxDepth = 200;

/** The document is empty if the text is nested too deeply. */
export function documentOf(text: string): Document.Parsed {
  const parser = new Parser();
  for (const token of new Lexer().lex(text)) {
    Array.from(parser.next(token));
    if (parser.stack.length > maxDepth) return parseDocument('');
  }
  return parseDocument(text, { uniqueKeys: false, prettyErrors: false });
}
