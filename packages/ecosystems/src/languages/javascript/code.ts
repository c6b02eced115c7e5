import { type CodeSyntax } from '../language.ts';

const TYPE = String.raw`(?:[\w. ]|\[\]|[|&](?![|&])|<(?:[^<>]|<[^<>]*>)*>)+`;

export const code: CodeSyntax = {
  literals: [
    [/`(?:\\[^]?|\$\{(?:[^{}]|\{[^{}]*\})*\}|[^`\\])*(?:`|$)/, '`two\nlines`'],
    [/\/(?<=(?:[(,=:!&|?;[]|=>|return)\s*\/)(?:\\.|\[(?:\\.|[^\]\\\n])*\]|[^/\\\n[])+\//, "= /['{]/"],
  ],
  headers: [
    [/^(?:\w+ )*(?:[\w$.]+=(?:async ?)?)?(?:function|class)\b/, 'export function add(a){}'],
    [/^(?:\w+ )*[\w$.]+=(?:async ?)?(?:\(.*\)|\w+)=>\{\}$/, 'const add=(a,b)=>{}'],
    [/^(?!(?:if|else|for|while|switch)\b)[\w$#* ]+\(.*\)\{\}$/, 'async add(a){}'],
  ],
  declarations: [
    [/^(?:export )?(?:declare |(?:type|interface)[ {])|^(?:\w+ )*function [^{]*$/, 'export interface Cart{}'],
    [/^export[*{]|^module\.exports=\{[\w,]+\}$|^""$/, 'export{add}'],
    [/^(?:const|let|var)\b[^=]+(?:=require\(""\)[.\w]*)?$/, 'const fs=require("")'],
    [new RegExp(String.raw`^(?!case |default:)[\w# ]+[?!]?:${TYPE}$`), 'private total:number'],
  ],
  minor: [[/^if\((?:require\.main===?module|import\.meta\.main)\)/, 'if(import.meta.main){}']],
  annotations: [
    [
      new RegExp(String.raw`\??:(?<=(?:\((?:[^(){}]*,)?[\w. ]+|\b(?:const|let) \w+)\??:)${TYPE}(?=[=,)])`),
      'add(a:number)',
    ],
    [new RegExp(String.raw`(?<=\)):${TYPE}(?=\{|=>)| ?\b(?:as|satisfies) ${TYPE}(?=[,)]|$)`), 'add():void{}'],
  ],
};
