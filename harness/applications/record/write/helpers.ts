/** The functions that a recorded config file may need, by name. A file gets those that it calls. */

export const helpers: Readonly<Record<string, string>> = {
  upload: `const upload = (path: string, name: string, type: string): File =>
  new File([readFileSync(new URL(path, import.meta.url))], name, { type });`,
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
