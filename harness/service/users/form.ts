/** Fills in and submits an HTML form as a browser does, with its hidden fields. */
import type { HttpRequests } from '../http/session.ts';
import { library } from '../library.ts';

/** Values by field name. A list repeats the field, a `File` is uploaded, and null leaves out a field that the form has. */
export type FormFields = Readonly<Record<string, FieldValue | readonly FieldValue[] | null>>;

type FieldValue = string | number | Blob;

/** Options of `form`. */
export interface FormOptions {
  /** Chooses among the forms of a page: the path that it is sent to, such as `/cart/add/7`. Default: any. */
  readonly action?: string;
  /** Sent with both the request for the page and the form. Default: none. */
  readonly headers?: Readonly<Record<string, string>>;
}

/** The page that a form led to. As the output of a step, only its `path` is kept. */
export interface Page {
  /** With the query, after all redirects. */
  readonly path: string;
  /** The body. */
  text(): string;
  /** Whether the form was answered with a redirect. Most applications answer that way only if they accept it. */
  redirected(): boolean;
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

const isPost = ({ attributes }: Form): boolean => attributes.method?.toLowerCase() === 'post';

/** The path without its query. @param page the path of the page that has the form */
export const actionOf = ({ attributes }: Form, page: string): string | undefined =>
  URL.parse(attributes.action ?? '', `http://application${page}`)?.pathname;

/** The form that has most of the fields. POST is preferred. */
export function chooseForm(forms: readonly Form[], names: readonly string[]): Form | undefined {
  const fitOf = (form: Form): number =>
    2 * names.filter((name) => form.names.includes(name)).length + Number(isPost(form));
  return forms.toSorted((a, b) => fitOf(b) - fitOf(a))[0];
}

export async function submitForm(
  send: HttpRequests['send'],
  path: string,
  fields: FormFields,
  { action, headers: own }: FormOptions,
  learnSecret: (value: string) => void,
): Promise<Submission> {
  const headers = { accept: 'text/html,*/*;q=0.8', ...own };
  const loaded = await send(path, { headers, redirect: 'follow' });
  const loadedPath = new URL(loaded.url).pathname;
  const names = Object.keys(fields);
  const forms = formsIn(await loaded.text()).filter(
    (one) => action === undefined || actionOf(one, loadedPath) === action,
  );
  const form = chooseForm(forms, names);
  if (form === undefined || (names.length > 0 && !names.some((name) => form.names.includes(name)))) {
    const sentTo = action === undefined ? '' : ` for ${action}`;
    const having = form === undefined ? '' : ` with any of the fields ${names.join(', ')}`;
    throw new Error(
      `${path} has no form${sentTo}${having}: to send fields without a page, use \`post(path, new URLSearchParams(fields))\``,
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
  const request = { headers, redirect: 'follow' } as const;
  const response = await (isPost(form)
    ? send(pathname + search, { ...request, method: 'POST', body })
    : send(`${pathname}?${body}`, request));
  const [text, end] = [await response.text(), new URL(response.url)];
  return {
    form,
    paths: [loadedPath, pathname],
    page: { path: end.pathname + end.search, text: () => text, redirected: () => response.redirected },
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
        // HTML ignores a line break right after the start tag.
        if (field.name === 'textarea') values = [textContent(field).replace(/^\r?\n/, '')];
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
