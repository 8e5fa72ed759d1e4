/** The text of a recorded config file. */
import type { ContainerSection } from '../scaffold/templates.ts';
import { indented, sourceOf } from './code.ts';
import type { RecordedFlow } from './flow.ts';

export const flowName = 'main';

/** A file gets those that it calls. */
const helpers: Readonly<Record<string, string>> = {
  link: `/** Where the link with this text leads. */
const link = (page: string, text: string): string =>
  /href="([^"]*)"/.exec(page.split('<a ').find((rest) => rest.split('</a>')[0]?.includes(text)) ?? '')?.[1] ?? '';`,
  uuid: `/** Each run of the flow has UUIDs of its own. */
const uuid = (key: string, n: number): string =>
  \`\${String(n).padStart(8, '0')}-0000-4000-8000-\${key.replace(/\\D/g, '').padStart(12, '0')}\`;`,
  multipart: `function multipart(fields: Record<string, string | File>): FormData {
  const data = new FormData();
  for (const [name, value] of Object.entries(fields)) data.append(name, value);
  return data;
}`,
  withHeaders: `const withHeaders = async <Body>(response: Response) => ({
  ...((await response.json().catch(() => ({}))) as Body),
  etag: response.headers.get('etag') ?? '',
  location: response.headers.get('location') ?? '',
});`,
  withoutErrors: `/** GraphQL reports a refusal with the status 200. */
function withoutErrors<Answer>(answer: Answer, reject: (reason: string) => never): Answer {
  const [error] = Object(answer).errors ?? [];
  return error === undefined ? answer : reject(String(error.message));
}`,
};

export function recordedConfig(
  name: string,
  containers: ContainerSection,
  { steps, headers, login, variables }: RecordedFlow,
): string {
  const flow = `const ${flowName} = flow()\n${indented(steps.map(({ source }) => source).join('\n'))};`;
  const fields = [
    `name: ${sourceOf(name)},`,
    ...containers.lines,
    ...(Object.keys(headers).length === 0 ? [] : [`http: ${sourceOf({ headers })},`]),
    ...(login === undefined ? [] : [`users: {\n${indented(`login: ${login},`)}\n},`]),
    `actions: { ${flowName} },`,
  ];
  const service = `const service = defineService({\n${indented(fields.join('\n'))}\n});`;
  const bare = (flow + service).replace(/'(?:[^'\\\n]|\\.)*'/g, '');
  const names = [...variables.keys()].filter((variable) => new RegExp(`\\b${variable}\\b`).test(bare));
  const credentials = `const { ${names.join(', ')} } = process.env;
if (${names.map((variable) => `!${variable}`).join(' || ')}) throw new Error('set ${names.join(' and ')}');`;
  const parts = [
    "import { composeFile, defineConfig, defineService, flow } from 'pitchpole';",
    ...(names.length === 0 ? [] : [credentials]),
    ...Object.entries(helpers).flatMap(([helper, source]) =>
      new RegExp(`(?<![\\w/])${helper}[(<)]`).test(bare) ? source : [],
    ),
    `// Each run of the flow has a fresh name, \`key\`. A read shows what a client can see.\n${flow}`,
    service,
    "export default defineConfig({ targets: [service], builtIn: false, world: 'docker' });",
  ];
  return `${parts.join('\n\n')}\n`;
}
