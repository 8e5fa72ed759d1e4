/**
 * Reads the names that a file exports, without running it: outside the simulator, it could reach the user's real files and servers.
 * The names decide which scenarios there are, and each run compares them with the real exports.
 */
import { readFileSync } from 'node:fs';
import { relative } from 'node:path';
import type { AnyNode, Program } from 'acorn';
import type { TransformFailure } from 'esbuild';
import { library } from '../library.ts';
import { mistake } from '../mistakes.ts';

/** The named exports, and the keys of an object that is the default export or `module.exports`. */
export function declaredExports(file: string): string[] {
  const program = library<typeof import('acorn')>('acorn').parse(javaScriptOf(file), {
    ecmaVersion: 'latest',
    allowImportExportEverywhere: true,
    allowAwaitOutsideFunction: true,
    allowReturnOutsideFunction: true,
  });
  return program.body.flatMap((statement) => exportsOf(statement, program));
}

function javaScriptOf(file: string): string {
  try {
    return library<typeof import('esbuild')>('esbuild').transformSync(readFileSync(file, 'utf8'), {
      loader: file.endsWith('x') ? 'tsx' : 'ts',
      target: 'node26',
      tsconfigRaw: { compilerOptions: { experimentalDecorators: true } },
      logLevel: 'silent',
    }).code;
  } catch (error) {
    const problem = (error as Partial<TransformFailure>).errors?.[0];
    if (problem === undefined) throw error;
    const place = `${relative('.', file)}:${problem.location?.line}`;
    throw mistake(`The module has a syntax error at ${place}: ${problem.text}.`, 'Correct that line.');
  }
}

function exportsOf(node: AnyNode, program: Program): string[] {
  switch (node.type) {
    case 'ExportNamedDeclaration':
      return node.declaration ? namesIn(node.declaration) : node.specifiers.map(({ exported }) => nameOf(exported));
    case 'ExportDefaultDeclaration':
      return keysOf(node.declaration, program);
    case 'ExpressionStatement':
      return exportsOf(node.expression, program);
    case 'AssignmentExpression': {
      const target = nameOf(node.left).replace(/^module\./, '');
      if (target === 'exports' || target === 'exports.default') return keysOf(node.right, program);
      const own = target.startsWith('exports.') ? [target.slice('exports.'.length)] : [];
      return [...own, ...exportsOf(node.right, program)];
    }
    default:
      return [];
  }
}

/** The names that a declaration binds. */
function namesIn(node: AnyNode): string[] {
  switch (node.type) {
    case 'VariableDeclaration':
      return node.declarations.flatMap(({ id }) => namesIn(id));
    case 'FunctionDeclaration':
      return node.id ? [node.id.name] : [];
    case 'ObjectPattern':
      return node.properties.flatMap((property) => (property.type === 'Property' ? namesIn(property.value) : []));
    case 'Identifier':
      return [node.name];
    default:
      return [];
  }
}

/** The keys of an object literal, or of a variable that is declared as one. */
function keysOf(node: AnyNode, program: Program): string[] {
  const variables = program.body.flatMap((one) => (one.type === 'VariableDeclaration' ? one.declarations : []));
  const object = node.type === 'Identifier' ? variables.find(({ id }) => nameOf(id) === node.name)?.init : node;
  if (object?.type !== 'ObjectExpression') return [];
  return object.properties.flatMap((one) => (one.type === 'Property' && !one.computed ? nameOf(one.key) : []));
}

/** Such as `read` or `module.exports.read`. Empty for what is computed. */
function nameOf(node: AnyNode): string {
  if (node.type === 'Identifier') return node.name;
  if (node.type === 'Literal') return String(node.value);
  return node.type === 'MemberExpression' && !node.computed ? `${nameOf(node.object)}.${nameOf(node.property)}` : '';
}
