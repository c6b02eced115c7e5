import { type CodeSyntax } from '../language.ts';

const TYPE = String.raw`[A-Za-z_][\w.]*(?:\[(?:[^[\]]|\[(?:[^[\]]|\[[^[\]]*\])*\])*\])?`;

export const code: CodeSyntax = {
  isIndented: true,
  functions: [[/^(?:async )?def (?<name>\w+)/, 'def add(a)']],
  classes: [[/^class (?<name>\w+)/, 'class Cart']],
  branches: [[/^(?:elif|except)\b/, 'except KeyError']],
  inert: [
    [/^from \S+ import\b|^__all__\b/, 'from shop import cart'],
    [
      /^if (?:\w+\.)?TYPE_CHECKING:|^\w+ = (?:\w+\.)?(?:TypeVar|ParamSpec)\(|^type \w+.* = /,
      'if TYPE_CHECKING:',
    ],
    [/^@(?:\w+\.)?overload$|^class \w+\((?:\w+\.)?(?:Protocol|TypedDict)\b/, '@overload'],
    [/^(?:pass|\.\.\.)$/, 'pass'],
  ],
  annotations: [
    [/ -> .*(?=:$)/, 'def add(a) -> int:'],
    [
      new RegExp(String.raw`:(?<=(?:^|[(,]) ?\**[a-z_][\w.]*:) ${TYPE}(?: \| ${TYPE})*(?= ?(?:[=,)]|$))`),
      'def add(a: list[int] | None = None):',
    ],
  ],
  empty: () => [' pass'],
};
