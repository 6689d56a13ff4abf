/** Tells message texts from other strings: no test has to repeat their wording. */
import type { SyntaxNode, SyntaxPath } from './stryker.ts';

export function isMessage(path: SyntaxPath, names: readonly string[]): boolean {
  if (path.node.type !== 'StringLiteral' && path.node.type !== 'TemplateLiteral') return false;
  for (let child = path; child.parentPath !== null; child = child.parentPath) {
    const { node } = child.parentPath;
    if (node.type === 'BlockStatement') return false;
    const name = nameOf(node.callee ?? node.id ?? node.key);
    // The first argument of an assertion is its claim.
    if (name === 'assert') return child.key !== 0;
    if (names.includes(name) || (node.type === 'NewExpression' && name.endsWith('Error'))) {
      return true;
    }
  }
  return false;
}

function nameOf(node: SyntaxNode | undefined): string {
  return node?.name ?? node?.property?.name ?? '';
}
