import { bun } from './bun/index.ts';
import { c } from './c/index.ts';
import { csharp } from './csharp/index.ts';
import { go } from './go/index.ts';
import { javascript } from './javascript/index.ts';
import { jvm } from './jvm/index.ts';
import { type Language } from './language.ts';
import { others } from './others/index.ts';
import { php } from './php/index.ts';
import { python } from './python/index.ts';
import { ruby } from './ruby/index.ts';
import { rust } from './rust/index.ts';
import { shell } from './shell/index.ts';

export const LANGUAGES: readonly Language[] = [
  bun,
  c,
  csharp,
  go,
  javascript,
  jvm,
  php,
  python,
  ruby,
  rust,
  shell,
  ...others,
];
