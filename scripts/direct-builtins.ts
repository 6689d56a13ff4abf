/**
 * A plugin that takes Node's own modules without the module loader. An `import` of one reads all of
 * its exports, and so loads parts that nobody here uses, such as Web Crypto.
 */
import type { Plugin } from 'rolldown';

const NAMED_IMPORT = /^import \{([^}]*)\} from "(node:[^"]+)";$/gm;
const WHOLE_IMPORT = /^import (?:\* as )?([\w$]+) from "(node:[^"]+)";$/gm;

export const directBuiltins: Plugin = {
  name: 'direct builtins',
  renderChunk: (code) =>
    code
      .replaceAll(NAMED_IMPORT, (_, names: string, module: string) =>
        declaration(`{${names.replaceAll(' as ', ': ')}}`, module),
      )
      .replaceAll(WHOLE_IMPORT, (_, name: string, module: string) => declaration(name, module)),
};

/** A chunk may have a variable named `process`. */
function declaration(target: string, module: string): string {
  return `const ${target} = globalThis.process.getBuiltinModule("${module}");`;
}
