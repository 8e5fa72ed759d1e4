// If the database connection is lost near the end of publishing, the editor sees an error, but the page is live and the audit log lacks it.
import { freshName, showCut, sql } from '../../show.ts';

const cookies = new Map<string, string>();

async function load(path: string, request: RequestInit = {}): Promise<Response> {
  const headers = { cookie: [...cookies.values()].join('; ') };
  const response = await fetch(process.env.BASE_URL + path, { ...request, headers, redirect: 'manual' });
  for (const cookie of response.headers.getSetCookie())
    cookies.set(cookie.replace(/=.*/, ''), cookie.replace(/;.*/, ''));
  return response;
}

/** Resolves to the path that the form redirects to. */
async function submit(path: string, fields: Record<string, string>): Promise<string> {
  const [, csrfmiddlewaretoken = ''] =
    /name="csrfmiddlewaretoken" value="(\w+)"/.exec(await (await load(path)).text()) ?? [];
  const { status, headers } = await load(path, {
    method: 'POST',
    body: new URLSearchParams({ csrfmiddlewaretoken, ...fields }),
  });
  if (status !== 302) throw new Error(`HTTP ${status}`);
  return headers.get('location') ?? '';
}

await submit('/admin/login/', { username: 'admin', password: 'example-password' });

await showCut(
  'wagtailcore_pagelogentry',
  async (send) => {
    const slug = freshName();
    const fields = { title: slug, slug, 'comments-TOTAL_FORMS': '0', 'comments-INITIAL_FORMS': '0' };
    const editor = await submit('/admin/pages/add/home/homepage/3/', fields);
    await send(() => submit(editor, { ...fields, 'action-publish': 'action-publish' }));
    const { status } = await load(`/${slug}/`);
    const entries = sql(
      `SELECT count(*) FROM wagtailcore_pagelogentry WHERE label = '${slug}' AND action = 'wagtail.publish'`,
    );
    return `a visitor gets ${status}, and publications in the audit log: ${entries.trim()}`;
  },
  1,
);
