/** The pages of the nemeses, workloads and checkers. `cli/help/reference.ts` reads their entries. */
import { fileURLToPath } from 'node:url';
import { checkers } from '../../checkers/index.ts';
import { firstSentence, type Kind } from '../../cli/help/reference.ts';
import type { Target } from '../../harness/core/model/target.ts';
import { nemeses } from '../../nemeses/index.ts';
import { combine, type Owner } from '../../targets/built-ins.ts';
import { targets } from '../../targets/catalogue.ts';
import { extensions } from '../../targets/extensions.ts';
import { workloads } from '../../workloads/index.ts';
import { apiEntries } from './api.ts';
import { bullets, codeBlock, link, page, paragraphs, table } from './markdown.ts';
import { type Member, membersOf } from './members.ts';
import {
  capitalize,
  type Doc,
  declarationOf,
  docComment,
  fail,
  fromRoot,
  headerOf,
  importsOf,
  keyOf,
  type Location,
  parseDoc,
  read,
  signatureOf,
} from './source.ts';
import { print, supportingTypes } from './types.ts';

interface Entry extends Location, Doc {
  /** The declaration, if the definition is exported by itself. */
  readonly code: string;
  readonly about: string | undefined;
}

const general = { nemeses, workloads, checkers };

const introductions: Readonly<Record<Kind, string>> = {
  nemeses:
    'A nemesis injects one kind of fault and heals it. Name it with `--nemesis`, or give it options in a [fault plan](fault-plans.md). `pitchpole doctor` shows which faults each world supports on your machine.',
  workloads:
    "A workload generates the clients' operations and chooses the checkers for their history. A target supports a workload by providing a client that performs its actions. Set options in a scenario's `workloadOptions`.",
  checkers:
    'A checker reads the history of a run and returns a verdict. Each workload brings its own checkers. To add others, import `checkers` from `pitchpole` and list them in the `checkers` of a service or a scenario. For a service, a numeric field of `inspect` serves as the gauge or counter of that name. A checker that needs something which the service does not give is inconclusive, and names it.',
};

const exported = apiEntries.map(({ declaration }) => keyOf(declaration));

export async function definitionsPage(kind: Kind): Promise<string> {
  const describe = { nemeses: describeNemesis, workloads: describeWorkload, checkers: describeChecker }[kind];
  const entries = await entriesOf(fromRoot(`${kind}/index.ts`), Object.entries(general[kind]));
  const ofTargets = await entriesOf(
    fromRoot('targets/extensions.ts'),
    Object.entries(combine(extensions)[kind]).filter(
      ([name]) => !Object.hasOwn(general[kind], name) && (kind !== 'checkers' || name.includes('/')),
    ),
  );
  const section = (entry: Entry, body: string): string => paragraphs(`### \`${entry.name}\``, body);
  return page(
    capitalize(kind),
    introductions[kind],
    "An option whose name ends in `Ms` takes milliseconds, or text such as `'2s'`. `pitchpole explain NAME` prints an entry of this page.",
    kind === 'checkers'
      ? 'A type that an entry does not define, such as `History`, is in the [API reference](api.md).'
      : '',
    table(
      ['Name', 'Description'],
      entries.map((entry) => [link(entry.name), summaryOf(entry)]),
    ),
    `## General ${kind}`,
    ...entries.map((entry) => section(entry, describe(entry))),
    `## ${capitalize(kind)} of built-in targets`,
    ...ofTargets.map((entry) => section(entry, describeExtension(kind, entry))),
  );
}

const isInTarget = (file: URL): boolean => file.href.startsWith(fromRoot('targets/').href);

const summaryOf = ({ about, text }: Entry): string =>
  about === undefined ? firstSentence(text) : capitalize(about).replace(/\.?$/, '.');

/** Finds each definition in the files that `index` imports. A file's header counts if it is about that definition. */
async function entriesOf(index: URL, definitions: readonly (readonly [string, unknown])[]): Promise<Entry[]> {
  const imports = await Promise.all(
    importsOf(index).map(async ({ source }) => {
      const module = (await import(fileURLToPath(source.file))) as Record<string, unknown>;
      return { ...source, value: module[source.name] };
    }),
  );
  return definitions.map(([name, value]) => {
    const { about } = value as { about?: string };
    const exported = imports.find((candidate) => candidate.value === value);
    if (exported === undefined) {
      // A member of a collection, whose comment is directly above the call that defines it.
      const call = new RegExp(String.raw`${docComment}^.*(?:Nemesis|Workload)\((?:\{\s*name:)?\s*'${name}'`, 'm');
      const { file = index } = imports.find((candidate) => call.test(read(candidate.file))) ?? {};
      return { file, name, about, code: '', ...parseDoc(call.exec(read(file))?.[1]) };
    }
    const { file, comment, code } = declarationOf(exported);
    const isAlone = imports.filter((other) => other.file.href === exported.file.href).length === 1;
    const usesHeader = isAlone || (comment === undefined && !isInTarget(file));
    const comments = new Set([usesHeader ? headerOf(file)?.trim() : undefined, comment?.trim()]);
    const docs = [...comments].map((text) => parseDoc(text));
    const text = paragraphs(...docs.map((doc) => doc.text));
    return { file, name, about, code, text, example: docs.find((doc) => doc.example)?.example };
  });
}

function describeNemesis(entry: Entry): string {
  const option = /^- (`(\w+)`: .+)\n?/gm;
  const options = [...entry.text.matchAll(option)].map(([, line = '', name = '']) => ({ name, text: line }));
  const fields = sampleOf(options);
  const rule = `{ nemesis: '${entry.name}', first: '1s', lasts: '2s'${fields && `, options: ${fields}`} }`;
  return paragraphs(
    entry.text.replace(option, '').trim() || fail(entry, 'has no description'),
    bullets(
      'Options:',
      options.map(({ text }) => text),
    ),
    example(entry.example ?? rule),
  );
}

function describeWorkload(entry: Entry): string {
  if (!entry.text.includes('Actions:')) fail(entry, 'has no "Actions:" in its doc comment');
  const [, name = fail(entry, 'exports no options interface')] =
    /^export interface (\w+Options)/m.exec(read(entry.file)) ?? [];
  const options = membersOf({ file: entry.file, name });
  const fields = sampleOf(options);
  return paragraphs(
    entry.text,
    optionList(options),
    example(entry.example ?? `scenario: { workload: '${entry.name}'${fields && `, workloadOptions: ${fields}`} }`),
  );
}

function describeChecker(entry: Entry): string {
  const options = checkerOptions(entry);
  if (entry.example === undefined && options.some(({ isRequired }) => isRequired)) fail(entry, 'needs an @example');
  const access = entry.name.includes('-') ? `['${entry.name}']` : `.${entry.name}`;
  return paragraphs(
    entry.text || fail(entry, 'has no description'),
    optionList(options),
    example(`checkers${access}${entry.example?.replace(/^\w+/, '') ?? `(${sampleOf(options)})`}`),
  );
}

function checkerOptions({ file, code }: Entry): Member[] {
  const [, name] = /: (\w+Options)\b/.exec(signatureOf(code) ?? '') ?? [];
  return name === undefined ? [] : membersOf({ file, name });
}

/** A definition that is specific to one target. Its example runs that target. */
function describeExtension(kind: Kind, entry: Entry): string {
  const owns = (owner: Owner): boolean =>
    kind === 'checkers'
      ? entry.name.startsWith(`${owner.name}/`)
      : owner[kind]?.some(({ name }) => name === entry.name) === true;
  const { name, worlds } = Object.values<Target>(targets).find(owns) ?? fail(entry, 'belongs to no target');
  return paragraphs(
    entry.text || summaryOf(entry) || fail(entry, 'has no description'),
    kind === 'checkers' && optionList(checkerOptions(entry)),
    `Used by the target \`${name}\`:`,
    codeBlock('sh', `npx pitchpole run ${name}${worlds.includes('sim') ? '' : ' -w docker'}`),
  );
}

/** The options, and those of their types that the API does not export. */
function optionList(options: readonly Member[]): string {
  const items = options.map((option) => {
    const { name, type, isRequired, text } = option;
    const isDocumented = text !== '' && (isRequired || text.includes('Default: '));
    if (!isDocumented) fail(option, 'needs a description and a default');
    const required = isRequired && !text.includes('Required') ? ' Required.' : '';
    return `\`${name}\` (\`${type}\`): ${text}${required}`;
  });
  const [types = []] = supportingTypes([options.map(({ file, type }) => ({ file, code: type }))], exported);
  const definitions = paragraphs(...types.map((type) => print(type)));
  return paragraphs(bullets('Options:', items), definitions && paragraphs('Types:', codeBlock('ts', definitions)));
}

/** An object literal with the first two options whose default is a literal. */
function sampleOf(options: readonly Pick<Member, 'name' | 'text'>[]): string {
  const fields = options.flatMap(({ name, text }) => {
    const [, number, word] = /Default: (?:(\d[\d,]*(?:\.\d+)?|true|false)|`([\w-]+)`)\.$/.exec(text) ?? [];
    const value = number?.replaceAll(',', '') ?? (word && `'${word}'`);
    return value === undefined ? [] : [`${name}: ${value}`];
  });
  return fields.length === 0 ? '' : `{ ${fields.slice(0, 2).join(', ')} }`;
}

const example = (code: string): string => paragraphs('Example:', codeBlock('ts', code));
