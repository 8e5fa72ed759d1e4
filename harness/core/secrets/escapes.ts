/** The ways in which common languages escape a text in JSON, SQL, HTML, URLs and base64. */

const inJson = (text: string): string => JSON.stringify(text).slice(1, -1);
const hex = (character: string): string => character.charCodeAt(0).toString(16);
const unicode = (character: string): string => `\\u${hex(character).padStart(4, '0')}`;

/** As written by JavaScript, Go, Python and PHP. */
function jsonForms(text: string): readonly string[] {
  const json = inJson(text);
  const ascii = json.replace(/[^ -~]/g, unicode);
  return [json, json.replace(/[<>&]/g, unicode), ascii, ascii.replaceAll('/', '\\/')];
}

/** A driver doubles a quote, or puts a backslash before it. */
function sqlForms(text: string): readonly string[] {
  const doubled = text.replaceAll("'", "''");
  return [doubled, doubled.replaceAll('\\', '\\\\'), text.replace(/['\\]/g, '\\$&'), text.replace(/['"\\]/g, '\\$&')];
}

function htmlForms(text: string): readonly string[] {
  const html = text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;');
  return ['"', '&quot;', '&#34;'].flatMap((double) =>
    ["'", '&#39;', '&#039;', '&#x27;'].map((single) => html.replaceAll('"', double).replaceAll("'", single)),
  );
}

function urlForms(text: string): readonly string[] {
  const encoded = converted(encodeURIComponent, text);
  const strict = encoded.replace(/[!'()*]/g, (character) => `%${hex(character).toUpperCase()}`);
  return [encoded, converted(decodeURIComponent, text), strict, strict.replaceAll('%20', '+')];
}

/** The text itself comes first. JSON may be quoted inside other JSON, as in an error that is passed on. */
export function escapesOf(text: string): readonly string[] {
  if (/^[\w.-]*$/.test(text)) return [text];
  const json = jsonForms(text);
  return [
    ...new Set([
      text,
      ...json,
      ...json.map(inJson),
      ...[text, ...json].flatMap(sqlForms),
      ...urlForms(text),
      ...htmlForms(text),
      text.replaceAll(' ', '+'),
      // Node.js prints a text with both kinds of quote between backticks.
      text.replaceAll('\\', '\\\\'),
    ]),
  ];
}

/** Base64 encodes three bytes at a time, so a text has three forms inside a longer one, such as `user:password`. */
export function base64FormsOf(text: string): readonly string[] {
  const bytes = Array.from(new TextEncoder().encode(text), (byte) => String.fromCharCode(byte)).join('');
  const inner = [0, 1, 2].map((offset) =>
    // The characters at both ends also depend on the neighbours.
    btoa(' '.repeat(offset) + bytes).slice(Math.ceil((offset * 4) / 3), Math.floor(((offset + bytes.length) * 4) / 3)),
  );
  return [btoa(bytes), ...inner].flatMap((form) => [form, form.replaceAll('+', '-').replaceAll('/', '_')]);
}

/** Returns the text unchanged if it is malformed. */
export function converted(convert: (text: string) => string, text: string): string {
  try {
    return convert(text);
  } catch {
    return text;
  }
}
