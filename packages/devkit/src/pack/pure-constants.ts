import { parseSync } from 'rolldown/utils';
import { type Edit } from './own-paths.ts';

/**
 * Marks the values of a module's constants as free of side effects. The bundler then leaves out the constants that a program does not use.
 * Building all schemas would take a third of the start of an agent host.
 */
export function markConstantsPure(file: string, code: string): Edit[] {
  return parseSync(file, code).program.body.flatMap((statement) => {
    const declaration = statement.type === 'ExportNamedDeclaration' ? statement.declaration : statement;
    if (declaration?.type !== 'VariableDeclaration') return [];
    return declaration.declarations.flatMap(({ id, init }) => {
      if (init === null || id.type !== 'Identifier' || /Function|Class|Literal$/.test(init.type)) return [];
      return [
        { start: init.start, end: init.start, text: '/* @__PURE__ */ (() => (' },
        { start: init.end, end: init.end, text: '))()' },
      ];
    });
  });
}
