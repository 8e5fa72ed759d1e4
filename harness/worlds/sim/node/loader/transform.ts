/**
 * Rewrites an ES module as a generator function, which can be evaluated once per process. Node's own loader evaluates a
 * module once per thread, and `vm.SourceTextModule` needs a flag.
 *
 *     import { a } from 'x'; export let b = a;
 *     function* () { const [$0] = $module.link({ b: () => b }); yield; let b = $0.a; }
 *
 * The part before `yield` links the module and the rest evaluates it, so hoisting and cycles work as specified.
 */
import { type AnyNode, type ExportDefaultDeclaration, type Identifier, type Literal, type Program, parse } from 'acorn';
import { applyEdits, declaredNames, type Edit, forEachChild, isFunction, scopeNames } from './syntax.ts';

/** Replaces the keyword in `import()`. It has the same length, so columns do not move. */
export const dynamicImportName = '$mport';

/** The names that the code of a transformed module expects as parameters. */
export const moduleParameters = ['$module', dynamicImportName];

export interface TransformedModule {
  /** A function body that returns the generator function. */
  readonly code: string;
  /** The specifiers that are imported, in order. `$module.link` returns their namespaces. */
  readonly requests: readonly string[];
  /** The indexes in `requests` of `export * from`. */
  readonly starExports: readonly number[];
  readonly hasTopLevelAwait: boolean;
}

interface Analysis {
  readonly edits: Edit[];
  readonly requests: string[];
  readonly starExports: number[];
  /** The expression for each imported name. */
  readonly imports: Map<string, string>;
  /** The local name or the expression for each exported name. */
  readonly exports: Map<string, string>;
  hasTopLevelAwait: boolean;
}

const newAnalysis = (): Analysis => ({
  edits: [],
  requests: [],
  starExports: [],
  imports: new Map(),
  exports: new Map(),
  hasTopLevelAwait: false,
});

export function transformModule(source: string): TransformedModule {
  const program = parse(source, { ecmaVersion: 'latest', sourceType: 'module' });
  const analysis = newAnalysis();
  for (const statement of program.body) rewriteDeclaration(statement, source, analysis);
  rewriteExpressions(program, analysis);

  const { edits, requests, starExports, imports, exports, hasTopLevelAwait } = analysis;
  const getters = [...exports].map(
    ([name, local]) => `[${JSON.stringify(name)}, () => ${imports.get(local) ?? local}]`,
  );
  const link = `const [${requests.map((_, index) => namespaceName(index))}] = $module.link([${getters}]);`;
  const head = `'use strict'; return ${hasTopLevelAwait ? 'async ' : ''}function* () { ${link} yield;`;
  return { code: `${head}${applyEdits(source, edits)}\n}`, requests, starExports, hasTopLevelAwait };
}

/** Rewrites `import()` in a CommonJS module. */
export function transformScript(source: string): string {
  // Parsing is slow, and most matches are types in comments.
  if (!source.includes('import(') && !source.includes('import (')) return source;
  if (!/^(?![ \t]*(?:\*|\/\/|\/\*\* @)).*\bimport ?\(/m.test(source)) return source;
  const analysis = newAnalysis();
  rewriteExpressions(parse(source, { ecmaVersion: 'latest', allowReturnOutsideFunction: true }), analysis);
  return applyEdits(source, analysis.edits);
}

const namespaceName = (index: number): string => `$import${index}`;

const nameOf = (node: Identifier | Literal): string => (node.type === 'Identifier' ? node.name : String(node.value));

function rewriteDeclaration(node: AnyNode, source: string, analysis: Analysis): void {
  const { edits, requests, starExports, imports, exports } = analysis;
  const request = (specifier: Literal): string => namespaceName(requests.push(nameOf(specifier)) - 1);
  const member = (namespace: string, name: string): string => `${namespace}[${JSON.stringify(name)}]`;
  const removeUntil = (end: number): void => void edits.push({ start: node.start, end, text: ';' });

  if (node.type === 'ImportDeclaration') {
    const namespace = request(node.source);
    for (const part of node.specifiers) {
      const name = part.type === 'ImportSpecifier' ? nameOf(part.imported) : 'default';
      imports.set(part.local.name, part.type === 'ImportNamespaceSpecifier' ? namespace : member(namespace, name));
    }
    removeUntil(node.end);
  } else if (node.type === 'ExportAllDeclaration') {
    const namespace = request(node.source);
    if (node.exported) exports.set(nameOf(node.exported), namespace);
    else starExports.push(requests.length - 1);
    removeUntil(node.end);
  } else if (node.type === 'ExportNamedDeclaration') {
    const namespace = node.source ? request(node.source) : undefined;
    for (const { local, exported } of node.specifiers) {
      exports.set(nameOf(exported), namespace === undefined ? nameOf(local) : member(namespace, nameOf(local)));
    }
    for (const name of declaredNames(node.declaration)) exports.set(name, name);
    removeUntil(node.declaration?.start ?? node.end);
  } else if (node.type === 'ExportDefaultDeclaration') {
    exports.set('default', rewriteDefaultExport(node, source, edits));
  }
}

/** Returns the local name of the exported value. */
function rewriteDefaultExport({ start, end, declaration }: ExportDefaultDeclaration, source: string, edits: Edit[]) {
  const [name] = declaredNames(declaration);
  if (name !== undefined) {
    edits.push({ start, end: declaration.start, text: ';' });
    return name;
  }
  if (declaration.type === 'FunctionDeclaration') {
    // It must remain a declaration to be hoisted.
    const text = `;${declaration.async ? 'async ' : ''}function${declaration.generator ? '*' : ''} $default`;
    edits.push({ start, end: source.indexOf('(', declaration.start), text });
  } else {
    edits.push({ start, end: source.indexOf('default', start) + 'default'.length, text: ';const $default =' });
    edits.push({ start: end, end, text: ';' });
  }
  return '$default';
}

/** Rewrites references to imported names, `import()` and `import.meta`, and looks for top-level `await`. */
function rewriteExpressions(program: Program, analysis: Analysis): void {
  const { edits } = analysis;
  const statementStarts = new Set<number>();
  type Names = ReadonlyMap<string, string>;

  const visit = (node: AnyNode, key: string, parent: AnyNode, imports: Names, isTopLevel: boolean): void => {
    const { start, end } = node;
    if (node.type === 'Identifier') {
      const value = imports.get(node.name);
      if (value === undefined || !isReference(key, parent)) return;
      const isCalled = (key === 'callee' && parent.type === 'CallExpression') || key === 'tag';
      // A call must not get the namespace as `this`, and its parenthesis must not continue the previous line.
      const text = isCalled ? `${statementStarts.has(start) ? ';' : ''}(0, ${value})` : value;
      edits.push({ start, end, text: parent.type === 'Property' && parent.shorthand ? `${node.name}: ${text}` : text });
      return;
    }
    if (/^(?:ImportDeclaration|ExportAllDeclaration|ExportSpecifier)$/.test(node.type)) return;
    if (node.type === 'MetaProperty') {
      if (node.meta.name === 'import') edits.push({ start, end, text: '$module.meta' });
      return;
    }
    if (node.type === 'ImportExpression') edits.push({ start, end: start + 'import'.length, text: dynamicImportName });
    else if (node.type === 'ExpressionStatement' && isStatementList(parent)) statementStarts.add(start);
    else if (node.type === 'Literal' && isEvaluatedCode(parent) && node.raw?.includes('import(')) {
      edits.push({ start, end, text: node.raw.replace(/\bimport\(/g, `${dynamicImportName}(`) });
    }
    if (isTopLevel && isAwait(node)) analysis.hasTopLevelAwait = true;

    const shadowed = imports.size === 0 ? [] : scopeNames(node, parent).filter((name) => imports.has(name));
    const visible =
      shadowed.length === 0 ? imports : new Map([...imports].filter(([name]) => !shadowed.includes(name)));
    const staysTopLevel = isTopLevel && !isFunction(node);
    forEachChild(node, (child, childKey) => {
      visit(child, childKey, node, childKey === 'discriminant' ? imports : visible, staysTopLevel);
    });
  };
  visit(program, '', program, analysis.imports, true);
}

function isReference(key: string, parent: AnyNode): boolean {
  if (key === 'key' || key === 'property') return 'computed' in parent && parent.computed;
  return key !== 'label';
}

const isStatementList = ({ type }: AnyNode): boolean =>
  type === 'Program' || type === 'BlockStatement' || type === 'StaticBlock' || type === 'SwitchCase';

/** Packages such as TypeORM hide `import()` from compilers in `Function('return (path) => import(path)')`. */
const isEvaluatedCode = (parent: AnyNode): boolean =>
  'callee' in parent && parent.callee.type === 'Identifier' && ['Function', 'eval'].includes(parent.callee.name);

const isAwait = (node: AnyNode): boolean =>
  node.type === 'AwaitExpression' ||
  (node.type === 'ForOfStatement' && node.await) ||
  (node.type === 'VariableDeclaration' && node.kind === 'await using');
