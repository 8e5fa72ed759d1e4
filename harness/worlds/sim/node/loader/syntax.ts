/** Walks and edits JavaScript syntax trees. Edits never add or remove a line, so breakpoints stay where they are. */
import type { AnyNode, Pattern } from 'acorn';

export interface Edit {
  readonly start: number;
  readonly end: number;
  readonly text: string;
}

export function applyEdits(source: string, edits: readonly Edit[]): string {
  let result = '';
  let position = 0;
  for (const { start, end, text } of edits.toSorted((a, b) => a.start - b.start || a.end - b.end)) {
    result += source.slice(position, start) + text + source.slice(start, end).replace(/[^\n]+/g, '');
    position = end;
  }
  return result + source.slice(position);
}

/** Calls `visit` with each child of `node` and the name of the property that holds it. */
export function forEachChild(node: AnyNode, visit: (child: AnyNode, key: string) => void): void {
  for (const key in node) {
    const value = (node as unknown as Record<string, unknown>)[key];
    if (isNode(value)) visit(value, key);
    else if (Array.isArray(value)) for (const item of value) if (isNode(item)) visit(item, key);
  }
}

const isNode = (value: unknown): value is AnyNode => typeof value === 'object' && value !== null && 'type' in value;

export const isFunction = ({ type }: AnyNode): boolean =>
  type === 'FunctionDeclaration' || type === 'FunctionExpression' || type === 'ArrowFunctionExpression';

/** The names that a declaration binds. Empty for any other statement. */
export function declaredNames(node: AnyNode | null | undefined): string[] {
  switch (node?.type) {
    case 'VariableDeclaration':
      return node.declarations.flatMap(({ id }) => boundNames(id));
    case 'FunctionDeclaration':
    case 'ClassDeclaration':
      return boundNames(node.id);
    default:
      return [];
  }
}

/** The names that are declared in the scope that `node` opens. Modules are strict, so functions belong to their block. */
export function scopeNames(node: AnyNode, parent: AnyNode): string[] {
  switch (node.type) {
    case 'FunctionExpression':
      return [node.id, ...node.params].flatMap(boundNames);
    case 'FunctionDeclaration':
    case 'ArrowFunctionExpression':
      return node.params.flatMap(boundNames);
    case 'ClassExpression':
      return boundNames(node.id);
    case 'CatchClause':
      return boundNames(node.param);
    case 'BlockStatement':
      return [...node.body.flatMap(declaredNames), ...(isFunction(parent) ? hoistedNames(node) : [])];
    case 'StaticBlock':
      return [...node.body.flatMap(declaredNames), ...hoistedNames(node)];
    case 'SwitchStatement':
      return node.cases.flatMap(({ consequent }) => consequent.flatMap(declaredNames));
    case 'ForStatement':
      return declaredNames(node.init);
    case 'ForInStatement':
    case 'ForOfStatement':
      return declaredNames(node.left);
    default:
      return [];
  }
}

/** The `var` declarations in the statements of a function body. */
function hoistedNames(node: AnyNode, names: string[] = []): string[] {
  forEachChild(node, (child) => {
    if (child.type === 'VariableDeclaration' && child.kind === 'var') names.push(...declaredNames(child));
    else if (/Statement$|^SwitchCase$|^CatchClause$/.test(child.type)) hoistedNames(child, names);
  });
  return names;
}

function boundNames(pattern: Pattern | null | undefined): string[] {
  switch (pattern?.type) {
    case 'Identifier':
      return [pattern.name];
    case 'ObjectPattern':
      return pattern.properties.flatMap((part) => boundNames(part.type === 'Property' ? part.value : part));
    case 'ArrayPattern':
      return pattern.elements.flatMap(boundNames);
    case 'RestElement':
      return boundNames(pattern.argument);
    case 'AssignmentPattern':
      return boundNames(pattern.left);
    default:
      return [];
  }
}
