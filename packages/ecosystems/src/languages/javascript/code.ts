import { type CodeSyntax } from '../language.ts';

const TYPE = String.raw`(?:string|number|boolean|any|unknown|void|const|[A-Z](?:[a-z]\w*)?)(?:<[^=()]*>)?(?:\[\])*`;
const UNION = String.raw`(?:readonly )?${TYPE}(?: \| (?:null|undefined|${TYPE}))*`;

export const code: CodeSyntax = {
  literals: [
    [/`(?:\\[^]?|\$\{(?:[^{}]|\{[^{}]*\})*\}|[^`\\])*(?:`|(?![^]))/, '`two\nlines`'],
    [/\/(?<=(?:[(,=:!&|?;[]|=>|return|^) *\/)(?:\\.|\[(?:\\.|[^\]\\\n])*\]|[^/\\\n[])+\//, "= /['{]/"],
  ],
  functions: [
    [
      /^(?:export )?(?:default )?(?:async )?function\b\*? ?(?<name>[\w$]+).*\)(?:: .*[^<|&])?$/,
      'function add(a)',
    ],
    [
      /^(?:export )?(?:const|let) (?<name>[\w$]+)(?:: [^=]+)? = (?:async )?(?:\(.*|\w+ )=>$/,
      'const add = (a) =>',
    ],
    [
      /^(?:(?:public|private|protected|static|override|async|get|set) )*\*?(?!(?:if|for|while|switch|catch|function)\b)#?(?<name>[\w$]+)(?:<.*>)? ?\((?!.*\bfunction\b).*\)(?:: .*[^<|&])?$/,
      'async add(a): Promise<void>',
    ],
    [/=>$|\bfunction\b.*\)$/, 'app.get("", (request) =>'],
  ],
  classes: [[/^(?:export )?(?:default )?(?:abstract )?class (?<name>[\w$]+)/, 'export class Cart']],
  inert: [
    [/^(?:export )?(?:declare |(?:type|interface) [\w${])/, 'export interface Cart {'],
    [
      /^export (?:\*|\{)|^module\.exports = \{[\w, ]+\};?$|^exports\.(?<exported>\w+) = \k<exported>;?$/,
      'export { add };',
    ],
    [/^(?:const|let|var) [^=]+= require\(" *"\)(?:\.\w+)*;?$/, 'const fs = require("  ");'],
    [/^if \(import\.meta\.vitest\)/, 'if (import.meta.vitest) {'],
  ],
  annotations: [[new RegExp(String.raw`(?:(?<=[\w)])\??:| as) ${UNION}(?= ?(?:[=,;){]|$))`), '(a: number)']],
  relax: (text) => text.replace(/^(?:#!.*\r?\n)?/, '$&// @ts-nocheck\n'),
};
