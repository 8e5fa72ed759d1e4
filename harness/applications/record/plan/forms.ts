/** Recognizes a request as the submission of a form on an earlier page. */
import { actionOf, chooseForm, type Form, formsIn } from '#harness/service/users/form';
import { type Exchange, isHtml, withoutQuery } from '../capture/exchange.ts';
import type { Fields } from './content.ts';

export interface FilledForm {
  /** The path of the page that has the form. */
  readonly page: string;
  /** The fields that differ from those on the page. */
  readonly changed: Fields;
  /** Set only if the fields do not tell the form from the others on its page. */
  readonly action: string | undefined;
  readonly passwordNames: readonly string[];
}

const isCsrfName = (name: string): boolean => /csrf|xsrf|authenticity|verification_?token|^_token$/i.test(name);

/** Looks at the latest page first. */
export function filledForm(fields: Fields, path: string, earlier: readonly Exchange[]): FilledForm | undefined {
  for (const page of earlier.filter(({ method }) => method === 'GET').toReversed()) {
    const form = formFor(fields, path, page);
    if (form === undefined) continue;
    const changed = changesTo(form, fields);
    // `form` finds its form by the names of the fields, so one that is unchanged may be needed too.
    const others = Object.entries(fields).filter(([name]) => !isCsrfName(name));
    const telling = [changed, ...others.map(([name, value]) => ({ ...changed, [name]: value }))].find(
      (some) => chooseForm(formsOf(page), Object.keys(some)) === form,
    );
    const action = telling === undefined ? withoutQuery(path) : undefined;
    return { page: page.path, changed: telling ?? changed, action, passwordNames: form.passwordNames };
  }
  return undefined;
}

/** A form that is refused usually comes back with its errors, and with the status 200. */
export const isShownAgain = (fields: Fields, submission: Exchange): boolean =>
  formFor(fields, submission.path, submission) !== undefined &&
  /(class|role)=["'][^"']*(error|invalid|danger)|aria-invalid=["']true/i.test(submission.response);

const parsed = new WeakMap<Exchange, readonly Form[]>();

function formsOf(page: Exchange): readonly Form[] {
  const forms = parsed.get(page) ?? (isHtml(page) && page.status === 200 ? formsIn(page.response) : []);
  parsed.set(page, forms);
  return forms;
}

function formFor(fields: Fields, path: string, page: Exchange): Form | undefined {
  const names = Object.keys(fields);
  const candidates = formsOf(page).filter(
    (form) => form.attributes.method?.toLowerCase() === 'post' && actionOf(form, page.path) === withoutQuery(path),
  );
  const form = chooseForm(candidates, names);
  return names.length === 0 || names.some((name) => form?.names.includes(name)) ? form : undefined;
}

function changesTo({ defaults }: Form, fields: Fields): Fields {
  // A browser sends each line break as CR LF.
  const normalized = (values: readonly unknown[]): string => JSON.stringify(values).replaceAll('\\r\\n', '\\n');
  const defaultsOf = (name: string): string[] => defaults.filter(([other]) => other === name).map(([, value]) => value);
  const changed = Object.entries(fields).filter(
    ([name, value]) => !isCsrfName(name) && normalized(defaultsOf(name)) !== normalized([value].flat()),
  );
  const unsent = defaults.filter(([name, value]) => !(name in fields) && value !== '').map(([name]) => [name, null]);
  return Object.fromEntries([...changed, ...unsent]);
}
