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
  /^(?:docs?|_?examples?|bench(?:es|marks?)?|scripts|hack|ci|contrib|vendor|third_party)\//,
];
const GENERATED = /^\W.*(?:@generated|\bauto-?generated|\bgenerated (?:by|from|with|file)\b|do not edit)/im;
const HEADER_CHARACTERS = 500;

/** Dependencies and tooling count too. */
export function isConfiguration(path: string): boolean {
  return (
    [listsDependencies, isBuildFile, isToolSettings].some((is) => is(path)) ||
    CONFIGURATION.some((pattern) => pattern.test(path))
  );
}

/** Templates and data count too. A header that only the change adds makes no existing file a generated one. */
export function isProductCode({ path, before, after = '' }: ChangedFile): boolean {
  const isGenerated = isWrittenByTool(path) || GENERATED.test((before ?? after).slice(0, HEADER_CHARACTERS));
  return !isGenerated && !isConfiguration(path) && !PRESENTATION.test(path);
}
