/** The functions that a recorded config file may need, by name. A file gets those that it calls. */

export const helpers: Readonly<Record<string, string>> = {
  linkTo: String.raw`/** The address of the link with this text. */
function linkTo(text: string, html: string): string {
  const links = [...html.matchAll(/<a\s[^>]*?href=["']([^"']*)[^>]*>(.*?)<\/a>/gs)];
  return links.find(([, , label = '']) => label.replace(/<[^>]*>/g, '').trim() === text)?.[1] ?? '';
}`,
  valueNamed: String.raw`/** The value of the <meta> or <input> with this name. */
function valueNamed(name: string, html: string): string {
  const tag = html.split('<').find((one) => /\sname=["']([^"']*)/.exec(one)?.[1] === name) ?? '';
  return /\s(?:content|value)=["']([^"']*)/.exec(tag)?.[1] ?? '';
}`,
  uuid: `/** Each run of the flow has UUIDs of its own. */
const uuid = (key: string, n: number): string =>
  \`\${String(n).padStart(8, '0')}-0000-4000-8000-\${key.replace(/\\D/g, '').padStart(12, '0')}\`;`,
  multipart: `function multipart(fields: Record<string, string | File | (string | File)[]>): FormData {
  const data = new FormData();
  for (const [name, values] of Object.entries(fields)) for (const value of [values].flat()) data.append(name, value);
  return data;
}`,
  rejectErrors: `/** GraphQL reports a refusal with the status 200: beside the data, or inside the result. */
function rejectErrors(answer: unknown, reject: (reason: string) => never): void {
  const { errors, data } = Object(answer);
  const result = Object(Object.values(data ?? {})[0]);
  const error = errors?.[0] ?? result.errors?.[0] ?? result.userErrors?.[0] ?? result.errorCode;
  if (error) reject(error.message ?? JSON.stringify(error));
}`,
};
