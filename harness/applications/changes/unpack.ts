/** A column often holds JSON, and a read may return a page. Taken apart, each part can be masked and compared by itself. */
import type { Json } from '../../core/model/types.ts';
import { library } from '../../service/library.ts';

export function unpacked(given: Json): Json {
  const value = typeof given === 'string' ? parsed(given) : given;
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return value.map(unpacked);
  return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, unpacked(item)]));
}

function parsed(text: string): Json {
  if (/^\s*<(!doctype|html)/i.test(text)) return textsOf(text);
  try {
    return /^[[{]/.test(text) ? JSON.parse(text) : text;
  } catch {
    return text;
  }
}

/** The texts of a page by their element and its first class, and the values of its fields by their names. */
function textsOf(page: string): Json {
  const { parseDocument, DomUtils } = library<typeof import('htmlparser2')>('htmlparser2');
  const texts = new Map<string, string[]>();
  for (const { name, attribs, children } of DomUtils.findAll(
    ({ name }) => !/^(script|style)$/.test(name),
    parseDocument(page).children,
  )) {
    const own = children
      .filter((child) => child.type === 'text')
      .map(DomUtils.textContent)
      .join(' ')
      .replace(/\s+/g, ' ')
      .trim();
    const [key, text] =
      name === 'input'
        ? [attribs.name ?? name, attribs.value]
        : [`${name} ${attribs.class?.split(' ')[0] ?? ''}`.trim(), own];
    if (text && texts.get(key)?.push(text) === undefined) texts.set(key, [text]);
  }
  return Object.fromEntries(texts);
}
