/** Fills in and submits an HTML form as a browser does, with its hidden fields. */
import type { HttpRequests } from '../http-session.ts';
import { library } from '../library.ts';

/** Values by field name. A list repeats the field, a `File` is uploaded, and null leaves out a field that the form has. */
export type FormFields = Readonly<Record<string, FieldValue | readonly FieldValue[] | null>>;

type FieldValue = string | number | Blob;

/** The page that a form led to. As the output of a step, only its `path` is kept. */
export interface Page {
  /** With the query, after all redirects. */
  readonly path: string;
  /** The body. */
  text(): string;
}

export interface Form {
  readonly attributes: Readonly<Record<string, string>>;
  /** The names of all fields. */
  readonly names: string[];
  readonly passwordNames: string[];
  /** What a browser would send if nothing were changed. */
  readonly defaults: [name: string, value: string][];
}

export interface Submission {
  readonly form: Form;
  /** The path of the page that has the form, and the one that the form was sent to. */
  readonly paths: readonly string[];
  readonly page: Page;
}

/** Of several forms, it takes the one that has most of the fields, and prefers POST. */
export async function submitForm(
  send: HttpRequests['send'],
  path: string,
  fields: FormFields,
  learnSecret: (value: string) => void,
): Promise<Submission> {
  const accept = 'text/html,*/*;q=0.8';
  const loaded = await send(path, { headers: { accept }, redirect: 'follow' });
  const isPost = ({ attributes }: Form): boolean => attributes.method?.toLowerCase() === 'post';
  const fitOf = (one: Form): number =>
    2 * new Set(one.names.filter((name) => name in fields)).size + Number(isPost(one));
  const [form] = formsIn(await loaded.text()).sort((a, b) => fitOf(b) - fitOf(a));
  if (form === undefined || (fitOf(form) < 2 && Object.keys(fields).length > 0)) {
    const problem = form === undefined ? 'no form' : `no form with any of the fields ${Object.keys(fields).join(', ')}`;
    throw new Error(
      `${path} has ${problem}: to send fields without a page, use \`post(path, new URLSearchParams(fields))\``,
    );
  }
  const given = Object.entries(fields).flatMap(([name, value]) =>
    [value ?? []].flat().map((one) => [name, one] as const),
  );
  const entries = [...form.defaults.filter(([name]) => !(name in fields)), ...given];
  for (const name of form.passwordNames) if (typeof fields[name] === 'string') learnSecret(fields[name]);
  const isMultipart =
    form.attributes.enctype?.toLowerCase() === 'multipart/form-data' ||
    given.some(([, value]) => value instanceof Blob);
  const body = isMultipart ? new FormData() : new URLSearchParams();
  for (const [name, value] of entries) body.append(name, (value instanceof Blob ? value : String(value)) as string);
  // Only the path is used, because the page may name the service by its public address.
  const { pathname, search } = new URL(form.attributes.action ?? '', loaded.url);
  const request = { headers: { accept }, redirect: 'follow' } as const;
  const response = await (isPost(form)
    ? send(pathname + search, { ...request, method: 'POST', body })
    : send(`${pathname}?${body}`, request));
  const [text, end] = [await response.text(), new URL(response.url)];
  return {
    form,
    paths: [new URL(loaded.url).pathname, pathname],
    page: { path: end.pathname + end.search, text: () => text },
  };
}

export function formsIn(html: string): Form[] {
  const { parseDocument, DomUtils } = library<typeof import('htmlparser2')>('htmlparser2');
  const { findAll, textContent } = DomUtils;
  return findAll(({ name }) => name === 'form', parseDocument(html).children).map(
    ({ attribs: attributes, children }) => {
      const form: Form = { attributes, names: [], passwordNames: [], defaults: [] };
      let hasButton = false;
      for (const field of findAll(({ name }) => ['input', 'select', 'textarea', 'button'].includes(name), children)) {
        const { name = '', value, checked, disabled, multiple } = field.attribs;
        const type = field.attribs.type?.toLowerCase() ?? (field.name === 'button' ? 'submit' : 'text');
        const options = findAll((element) => element.name === 'option', field.children);
        const selected = options.filter(({ attribs }) => 'selected' in attribs);
        let values = [value ?? ''];
        if (field.name === 'textarea') values = [textContent(field)];
        else if (field.name === 'select') {
          const chosen = selected.length > 0 || multiple !== undefined ? selected : options.slice(0, 1);
          values = chosen.map((option) => option.attribs.value ?? textContent(option).trim());
        } else if (type === 'checkbox' || type === 'radio') values = checked === undefined ? [] : [value ?? 'on'];
        // Pressing Enter submits with the first button.
        else if (['button', 'file', 'image', 'reset'].includes(type) || (type === 'submit' && hasButton)) values = [];
        hasButton ||= type === 'submit';
        if (name === '' || disabled !== undefined) continue;
        form.names.push(name);
        if (type === 'password') form.passwordNames.push(name);
        form.defaults.push(...values.map((one): [string, string] => [name, one]));
      }
      return form;
    },
  );
}
