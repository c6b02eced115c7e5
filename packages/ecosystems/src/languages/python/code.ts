import { type CodeSyntax } from '../language.ts';

const TYPE = String.raw`(?:[\w.|]|\[(?:[^[\]()]|\[(?:[^[\]]|\[[^[\]]*\])*\])*\])+`;

export const code: CodeSyntax = {
  isIndented: true,
  headers: [[/^(?:@|(?:async )?def |class )/, 'def add(a):']],
  declarations: [
    [/^from\b.*\bimport\b|^(?:__all__|global|nonlocal)\b|^(?:pass|\.\.\.|[ru]?"")$/, 'from shop import cart'],
    [/^if (?:\w+\.)?TYPE_CHECKING:|^\w+=(?:\w+\.)?(?:TypeVar|ParamSpec)\(|^type \w/, 'if TYPE_CHECKING:'],
    [/^@(?:\w+\.)?overload\b|^class \w+\((?:\w+\.)?(?:Protocol|TypedDict)\b/, '@overload def add(a):...'],
  ],
  minor: [[/^if __name__==|^def __repr__|^raise (?:NotImplementedError|.*\bfrom \w+$)/, 'if __name__=="":']],
  annotations: [
    [/->.*(?=:$)/, 'def add(a)->int:'],
    [
      new RegExp(String.raw`:(?<=\bdef \w+\((?:[^{]*,)?\**\w+:|^(?!else:|try:)[\w.]+:)${TYPE}(?=[=,)])`),
      'def add(a:list[int]|None=None):',
    ],
  ],
};
