/** Tells the code of the product from the files of which no test is expected. */
import { isBuildFile, isToolSettings, isWrittenByTool, listsDependencies } from '@whoosh/ecosystems';
import { type ChangedFile } from './changed-file.ts';

/** Examples: `cart.css`, `logo.svg` and `locales/de.json`. */
export const PRESENTATION =
  /\.(?:css|pcss|s[ac]ss|less|styl|svg|png|jpe?g|gif|webp|avif|ico|woff2?|[ot]tf|eot|mp[34]|webm|pot?|xlf|xliff)$|(?:^|\/)(?:locales?|i18n|translations)\/.*\.(?:json|ya?ml|properties)$/i;
const CONFIGURATION = [
  // Examples: `.gitignore`, `.ci/run`, `Dockerfile` and `compose.yaml`.
  /^\.|(?:^|\/)(?:\.[^/]+|(?:Docker|Container)file[^/]*|(?:docker-)?compose[^/]*\.ya?ml|CODEOWNERS|VERSION)$/,
  // Examples: `lint.toml`, `config/mail.yaml` and `web/build.config.js`, but neither `prices.json` nor `src/app.config.ts`.
  /\.(?:ini|cfg|conf|example|sample)$|^[^/]+\.(?:toml|ya?ml)$|(?:config|settings|deploy|k8s|kustomize|charts?\/).*\.(?:json[c5]?|ya?ml|toml|properties)$/,
  /^(?!(?:.*\/)?(?:src|lib|app)\/).*\.config\.\w+$/,
  /^(?:docs?|_?examples?|bench(?:es|marks?|marking)?|scripts|hack|ci|contrib|vendor|third_party)\//,
  // Examples: `bench.py`, `src/parse.bench.ts` and `parse_benchmark.cc`.
  /[._]bench(?:mark)?\.\w+$|^bench(?:mark)?\.(?:[cm]?[jt]s|py|rb|sh)$/,
];
const GENERATED = /^\W.*(?:@generated|\bauto-?generated|\bgenerated (?:by|from|with|file)\b|do not edit)/im;
/** A licence can push these two marks far down. */
const AFTER_LICENCE = /^\W+(?:@generated|Code generated .* DO NOT EDIT)/m;
const [HEADER_CHARACTERS, LICENCE_CHARACTERS] = [500, 3_000];

/** Dependencies and tooling count too. */
export function isConfiguration(path: string): boolean {
  return (
    [listsDependencies, isBuildFile, isToolSettings].some((is) => is(path)) ||
    CONFIGURATION.some((pattern) => pattern.test(path))
  );
}

/** Templates, data and generated code count too. */
export function isProductCode({ path }: ChangedFile): boolean {
  return !isWrittenByTool(path) && !isConfiguration(path) && !PRESENTATION.test(path);
}

/** Returns the number of the line that says that a tool has written this text. */
export function findGeneratedHeader(text = ''): number | undefined {
  const found =
    GENERATED.exec(text.slice(0, HEADER_CHARACTERS)) ?? AFTER_LICENCE.exec(text.slice(0, LICENCE_CHARACTERS));
  return found ? text.slice(0, found.index + found[0].length).split('\n').length : undefined;
}
