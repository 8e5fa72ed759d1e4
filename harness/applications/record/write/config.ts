/** The text of a recorded config file. The replays run this same code. */
import type { Upload } from '../plan/content.ts';
import type { Plan } from '../plan/model.ts';
import { decisionFor, slotsOf } from '../plan/plan.ts';
import { Code, indented, type Part, sourceOf, usesOf, type Value } from './code.ts';
import { FlowWriter, type Shared } from './flow.ts';
import { width } from './functions.ts';
import { helpers } from './helpers.ts';
import { camelCase, stepNamesOf, unique } from './names.ts';
import { isSecret } from './values.ts';
import { Variables } from './variables.ts';

export interface NamedPlan {
  readonly name: string;
  readonly plan: Plan;
  /** It is written, but not listed in `actions`. */
  readonly isLeftOut?: boolean;
}

export interface Site {
  /** Of the service. It starts the names of the variables. */
  readonly name: string;
  readonly publicUrl: string | undefined;
  /** The folder for uploads, relative to the config file. */
  readonly uploads: string;
}

export interface Program {
  /** The declarations of the flows. */
  readonly flows: readonly string[];
  /** The options of `defineService` besides those of the stack. */
  readonly options: Readonly<Record<string, Value>>;
  /** The names that the code takes from outside. */
  readonly uses: readonly string[];
  readonly variables: Variables;
  /** By their path from the config file. */
  readonly uploads: ReadonlyMap<string, Upload>;
}

export function programOf(site: Site, named: readonly NamedPlan[]): Program {
  const plans = named.map(({ plan }) => plan);
  const variables = new Variables(site.name);
  // A secret may also stand in a plain field of an earlier step.
  for (const plan of plans) {
    const secrets = slotsOf(plan).filter(
      (slot) => isSecret(slot) && slot.part === 'body' && decisionFor(plan, slot).choice.kind === 'constant',
    );
    for (const { field, recorded } of secrets) variables.secret(field, recorded);
  }
  const paths = new Map<Upload, string>();
  function store(file: Upload): string {
    const name = file.name.replace(/[^\w.-]/g, '_').slice(-60);
    if (!paths.has(file)) paths.set(file, `./${site.uploads}/${paths.size + 1}-${name}`);
    return paths.get(file) as string;
  }
  const headers = commonHeadersOf({ plans, variables, store, headers: [] });
  const shared = { plans, variables, store, headers: Object.keys(headers) };
  function once(section: 'login' | 'setup'): Code | undefined {
    const plan = plans.find((one) => one[section] !== undefined);
    return plan && new FlowWriter(plan, shared).once(section);
  }

  const [setup, login] = [once('setup'), once('login')];
  const constants: string[] = [];
  const flows = named.map((one) => {
    const constant = unique(one.name === 'main' ? 'main' : camelCase(`${one.name} flow`), constants);
    constants.push(constant);
    return { ...one, constant, code: new FlowWriter(one.plan, shared).flow() };
  });
  const http = { ...(site.publicUrl && { publicUrl: site.publicUrl }), ...(shared.headers.length > 0 && { headers }) };
  const options = {
    ...(Object.keys(http).length > 0 && { http }),
    ...(setup && { setup }),
    ...(login && { users: { login } }),
    actions: Object.fromEntries(
      flows.flatMap(({ name, constant, isLeftOut }) => (isLeftOut ? [] : [[name, new Code(constant)]])),
    ),
  };
  const leftOut = '// This flow does not yet do what was recorded. Change it, and add it to `actions`.\nexport ';
  return {
    flows: flows.map(
      ({ constant, code, isLeftOut }) => `${isLeftOut ? leftOut : ''}const ${constant} = ${code.source};`,
    ),
    options,
    uses: usesOf([options, flows.map(({ code }) => code)]),
    variables,
    uploads: new Map([...paths].map(([file, path]) => [path, file])),
  };
}

/** Says which recorded value a variable stands for, such as "APP_PASSWORD_2 is `password` in the body of `signUp`." */
export function variableNotes({ variables, uses }: Program, plans: readonly Plan[]): string[] {
  const all = [...variables.among(uses)];
  if (!all.some(([name]) => /_(\d+|SECRET)$/.test(name))) return [];
  const places = plans.flatMap((plan) =>
    slotsOf(plan).map((slot) => ({ slot, step: stepNamesOf(plan).get(slot.step) })),
  );
  return all.flatMap(([name, value]) => {
    const place =
      places.find(({ slot }) => slot.recorded === value) ?? places.find(({ slot }) => slot.recorded.includes(value));
    return place ? `${name} is \`${place.slot.field}\` in the ${place.slot.part} of \`${place.step}\`.` : [];
  });
}

function commonHeadersOf(shared: Shared): Record<string, Part> {
  const all = shared.plans.flatMap((plan) => {
    const writer = new FlowWriter(plan, shared);
    return plan.steps.map((step) => writer.headersOf(step));
  });
  const isCommon = ([name, value]: readonly [string, Part]): boolean =>
    !/^(if-|content-type)/.test(name) &&
    usesOf(value).every((used) => /^[A-Z]/.test(used)) &&
    all.every((headers) => sourceOf(headers[name] ?? null) === sourceOf(value));
  return Object.fromEntries(Object.entries(all[0] ?? {}).filter(isCommon));
}

/** @param containerLines the options of `defineService` that describe the stack */
export function configText(
  { name }: Site,
  containerLines: readonly string[],
  { flows, options, uses, variables }: Program,
): string {
  const used = (one: string): string[] => (uses.includes(one) ? [one] : []);
  const imports = [...used('between'), 'composeFile', 'defineConfig', 'defineService', 'flow', ...used('freshLike')];
  const needed = [...variables.among(uses).keys()];
  const lines = Object.entries(options).map(
    ([key, value]) => `${key}: ${sourceOf(value, width, key === 'users' ? width : `${key}: ,`.length)},`,
  );
  const parts = [
    `${uses.includes('upload') ? "import { readFileSync } from 'node:fs';\n" : ''}import { ${imports.join(', ')} } from 'pitchpole';`,
    ...(needed.length === 0 ? [] : [credentialsSource(needed)]),
    ...Object.entries(helpers).flatMap(([helper, source]) => (uses.includes(helper) ? source : [])),
    `// Each run of a flow has a fresh name, \`key\`. A read shows what a client can see.\n${flows.join('\n\n')}`,
    `const service = defineService({\n${indented([`name: ${sourceOf(name)},`, ...containerLines, ...lines].join('\n'))}\n});`,
    "export default defineConfig({ targets: [service], builtIn: false, world: 'docker' });",
  ];
  return `${parts.join('\n\n')}\n`;
}

function credentialsSource(names: readonly string[]): string {
  const condition = `if (${names.map((name) => `!${name}`).join(' || ')})`;
  const refusal = `throw new Error('set ${new Intl.ListFormat('en-GB').format(names)}');`;
  const separator = condition.length + refusal.length < 120 ? ' ' : '\n  ';
  return `const { ${names.join(', ')} } = process.env;\n${condition}${separator}${refusal}`;
}
