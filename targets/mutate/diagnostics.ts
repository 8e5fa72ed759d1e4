/**
 * Excludes diagnostic code from mutation: metrics, logs, notes, messages for people and `inspect`. It does not affect a
 * node's behaviour, so no checker is expected to detect a change in it.
 */

/** The fields of a Babel AST node that are used here. */
interface AstNode {
  readonly type: string;
  readonly name?: string;
  readonly value?: unknown;
  readonly key?: AstNode;
  readonly callee?: AstNode;
  readonly object?: AstNode;
  readonly property?: AstNode;
  readonly expression?: AstNode;
  readonly argument?: AstNode | null;
  readonly test?: AstNode;
  readonly consequent?: AstNode;
  readonly alternate?: AstNode | null;
  readonly body?: AstNode | readonly AstNode[];
}

/** The `statusReason` of the excluded mutants. */
export const diagnosticsReason = 'diagnostics only';

const loggers = new Set(['console', 'logger', 'metrics']);
const levels = new Set(['trace', 'debug', 'info', 'warn', 'error', 'fatal']);
/** Methods of `Environment`. */
const recorders = new Set(['note', 'mark']);
const messageFields = new Set([
  'because',
  'reason',
  'error',
  'message',
  'text',
  'hint',
  'about',
  'description',
  'title',
  'detail',
]);

/** A Stryker ignorer. It is called for each AST node, and returns a reason to skip that subtree. */
export const diagnosticsIgnorer = {
  shouldIgnore(path: object): string | undefined {
    const { node } = path as { readonly node: AstNode };
    return isLogging(node) || isMessage(node) || isInspection(node) ? diagnosticsReason : undefined;
  },
};

/** Whether the node is a logging call, or a statement that contains only such calls. */
function isLogging(node: AstNode | null | undefined): boolean {
  switch (node?.type) {
    case 'CallExpression':
    case 'OptionalCallExpression':
      return isLogger(node.callee);
    case 'ExpressionStatement':
      return isLogging(node.expression);
    case 'BlockStatement':
      return Array.isArray(node.body) && node.body.length > 0 && node.body.every(isLogging);
    case 'IfStatement':
      return isLogging(node.consequent) && (node.alternate == null || isLogging(node.alternate));
    case 'ArrowFunctionExpression':
      return !Array.isArray(node.body) && isLogging(node.body as AstNode);
    default:
      return false;
  }
}

/** `metrics.add`, `environment.metrics.set`, `console.log`, `this.logger.warn`, `log.info`, `environment.note`, `note`. */
function isLogger(callee: AstNode | undefined): boolean {
  if (callee === undefined) return false;
  const name = nameOf(callee);
  if (callee.type === 'Identifier') return recorders.has(name);
  const owner = nameOf(callee.object);
  return (
    loggers.has(owner) || (owner === 'log' && levels.has(name)) || (owner === 'environment' && recorders.has(name))
  );
}

/** The last name in a member expression: `c` for `a.b.c`. */
function nameOf(node: AstNode | undefined): string {
  if (node?.type === 'Identifier' || node?.type === 'PrivateName') return node.name ?? '';
  return node?.property === undefined ? '' : nameOf(node.property);
}

function isMessage(node: AstNode): boolean {
  if (node.type === 'StringLiteral') return true;
  if (node.type === 'NewExpression') return nameOf(node.callee).endsWith('Error');
  if (node.type !== 'ObjectProperty' || !messageFields.has(nameOf(node.key))) return false;
  const value = node.value as AstNode;
  return ['TemplateLiteral', 'ConditionalExpression', 'BinaryExpression'].includes(value.type);
}

const isInspection = (node: AstNode): boolean =>
  ['ObjectMethod', 'ClassMethod', 'ObjectProperty'].includes(node.type) &&
  ['inspect', 'inspectChanged'].includes(nameOf(node.key));
