/** A contract's options get their promises from schemas. The reference shows them as the plain members that an editor shows. */
import { z } from 'zod';
import { contracts } from '../../workloads/contracts/index.ts';
import { minorityPromises } from '../../workloads/contracts/parts/minority.ts';
import { diskPromises } from '../../workloads/contracts/parts/promises.ts';

/** The last parent of an interface: `extends Stated<typeof fields> {`. Captures `fields`. */
const statedParent = /(?:,|\s+extends)\s+Stated<typeof (\w+)> \{\n?/;

/** Captures the doc comment and the name of a field, such as `maxWait: duration`. */
const documentedField = /^( {2}\/\*\*.*?\*\/)\n {2}(\w+)/gms;

/**
 * Returns any other declaration unchanged.
 *
 * @param codeOf returns the source of a constant in the same file
 */
export const withPromisesAsMembers = (file: URL, code: string, codeOf: (name: string) => string): string =>
  code.replace(statedParent, (_, constant: string) => {
    const schemas = sharedSchemas[constant] ?? schemasOfContract(file);
    const fields = [...codeOf(constant).matchAll(documentedField)];
    const members = fields.map(([, comment, name = '']) => `${comment}\n  ${memberOf(name, schemas)};\n`);
    return ` {\n${members.join('')}`;
  });

type Schemas = Readonly<Record<string, z.core.$ZodType>>;

const sharedSchemas: Readonly<Record<string, Schemas>> = { diskPromises, minorityPromises };

function schemasOfContract({ pathname }: URL): Schemas {
  const contract = [...contracts.values()].find(({ mechanism }) => pathname.endsWith(`/${mechanism}/options.ts`));
  if (contract === undefined) throw new Error(`${pathname} has promises, but belongs to no contract.`);
  return contract.promises.shape;
}

function memberOf(name: string, schemas: Schemas): string {
  const schema = schemas[name];
  return `readonly ${name}${schema instanceof z.ZodOptional ? '?' : ''}: ${inputTypeOf(schema)}`;
}

function inputTypeOf(schema: z.core.$ZodType | undefined): string {
  if (schema instanceof z.ZodOptional) return inputTypeOf(schema.unwrap());
  if (schema instanceof z.ZodPipe) return inputTypeOf(schema.in);
  if (schema instanceof z.ZodString) return 'string';
  if (schema instanceof z.ZodNumber) return 'number';
  if (schema instanceof z.ZodBoolean) return 'boolean';
  if (schema instanceof z.ZodLiteral) return `'${schema.value}'`;
  if (schema instanceof z.ZodEnum) return schema.options.map((value) => `'${value}'`).join(' | ');
  if (schema instanceof z.ZodUnion) return schema.options.map(inputTypeOf).join(' | ');
  if (schema instanceof z.ZodTuple) return `readonly [${schema.def.items.map(inputTypeOf).join(', ')}]`;
  if (schema instanceof z.ZodArray) {
    const element = inputTypeOf(schema.element);
    return element.includes(' ') ? `readonly (${element})[]` : `readonly ${element}[]`;
  }
  if (schema instanceof z.ZodObject) {
    const members = Object.keys(schema.shape).map((name) => memberOf(name, schema.shape));
    return `{ ${members.join('; ')} }`;
  }
  const title = schema instanceof z.ZodType ? schema.meta()?.title : undefined;
  if (title === undefined) throw new Error('The type of a promise is unknown. Name it with `.meta({ title })`.');
  return title;
}
