/** The text of a recorded config file. */
import { indented, sourceOf, usesOf } from './code.ts';
import type { RecordedFlow } from './flow.ts';
import { loginSource, stepSource } from './functions.ts';
import { helpers } from './helpers.ts';

export interface RecordedConfig {
  readonly text: string;
  /** The environment variables that it needs, with their recorded values. */
  readonly variables: ReadonlyMap<string, string>;
}

/** @param containerLines the options of `defineService` that describe the stack */
export function recordedConfig(name: string, containerLines: readonly string[], flow: RecordedFlow): RecordedConfig {
  const { headers, login } = flow;
  const steps = flow.steps.map((step) => stepSource(step, flow));
  const users = login && { login: loginSource(login), ...(login.csrf && { csrf: { ...login.csrf } }) };
  const uses = usesOf([steps, headers, users ?? null]);
  const variables = flow.variables.among(uses);
  const options = [
    `name: ${sourceOf(name)},`,
    ...containerLines,
    ...(Object.keys(headers).length === 0 ? [] : [`http: ${sourceOf({ headers }, 118, 'http: ,'.length)},`]),
    ...(users === undefined ? [] : [`users: ${sourceOf(users, 118, 118)},`]),
    'actions: { main },',
  ];
  const parts = [
    "import { composeFile, defineConfig, defineService, flow } from 'pitchpole';",
    ...(variables.size === 0 ? [] : [credentialsSource([...variables.keys()])]),
    ...Object.entries(helpers).flatMap(([helper, source]) => (uses.includes(helper) ? source : [])),
    `// Each run of the flow has a fresh name, \`key\`. A read shows what a client can see.
const main = flow()\n${indented(steps.map(({ source }) => source).join('\n'))};`,
    `const service = defineService({\n${indented(options.join('\n'))}\n});`,
    "export default defineConfig({ targets: [service], builtIn: false, world: 'docker' });",
  ];
  return { text: `${parts.join('\n\n')}\n`, variables };
}

function credentialsSource(names: readonly string[]): string {
  const condition = `if (${names.map((name) => `!${name}`).join(' || ')})`;
  const refusal = `throw new Error('set ${new Intl.ListFormat('en-GB').format(names)}');`;
  const separator = condition.length + refusal.length < 120 ? ' ' : '\n  ';
  return `const { ${names.join(', ')} } = process.env;\n${condition}${separator}${refusal}`;
}
