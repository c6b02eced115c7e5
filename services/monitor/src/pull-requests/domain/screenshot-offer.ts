/** Offers the set-up of screenshots, when a change can be seen in a web application. In doubt, it offers nothing. */
import { type ChangedFile } from '@whoosh/forge';
import { readRulesFile, RULES_FILE } from '@whoosh/repository-rules';

export const SCREENSHOT_OFFER =
  'This changes a web page. For screenshots before and after such changes, comment `@whoosh setup screenshots`.';

const PAGE =
  /\.(?:x?html?(?:\.\w+)?|vue|svelte|astro|haml|slim|pug|blade\.php|cshtml|razor|jsp|heex|gohtml|templ|p?css|s[ac]ss|less|styl|component\.ts)$/;
const COMPONENT = /\.[jt]sx$/;
/** These also make configuration, code or plain text. */
const TEMPLATE = /\.(?:erb|ejs|hbs|handlebars|mustache|njk|jinja2?|j2|liquid|twig|tmpl|tpl|ftlh?|phtml)$/;
const SCRIPT = /(?:^|\/)(?:(?:components|pages|views|templates)\/.*|app)\.(?:js|ts|php)$/;
const MARKUP =
  /<(?:div|span|p|a|ul|li|h[1-6]|form|input|button|table|t[rd]|img|nav|section|body)[\s>]|className=/;
/** Components of phones, terminals, e-mails and documents. */
const OTHER_RENDERER =
  /from ['"](?:react-native|expo|ink['"]|@react-(?:email|pdf))|<\/?View[\s>]|StyleSheet\./;

const NO_APPLICATION = [
  /(?:^|\/)(?:\.[^/]+|_*(?:docs?|documentation|javadoc|apidocs?|tests?|specs?|e2e|cypress|fixtures?|testdata|mocks?|snapshots?|golden|stories|examples?|samples?|bench(?:marks?)?|coverage|htmlcov|lcov-report|vendor|third_party|node_modules|dist|build|target)_*)\//,
  /^(?:[^/]*reports?|site|website|book)\//,
  /(?:^|[/._-])(?:test|spec|stories|cy|min|coverage|readme|changelog)[._-][^/]*$/,
  /(?:^|[^a-z])(?:e-?)?mail(?:s|ers?|ing)?(?![a-z])|newsletter/,
];

/** @param diff undefined when it is too large to read */
export function changesPages(files: readonly ChangedFile[], diff = ''): boolean {
  // Such a pull request can be the set-up itself.
  if (files.some(({ path }) => path === RULES_FILE)) return false;
  const parts = diff.split(/^diff --git /m);
  return files.some(({ path }) => {
    const name = path.replaceAll(/(?<=[a-z])(?=[A-Z])/g, '-').toLowerCase();
    if (NO_APPLICATION.some((pattern) => pattern.test(name))) return false;
    if (PAGE.test(name)) return true;
    if (![COMPONENT, TEMPLATE, SCRIPT].some((pattern) => pattern.test(name))) return false;
    const text = parts.find((part) => part.split('\n', 1)[0]?.endsWith(` b/${path}`)) ?? '';
    return !OTHER_RENDERER.test(text) && (COMPONENT.test(name) || MARKUP.test(text));
  });
}

/** @param source of the rules of the base. Invalid rules have a warning of their own */
export function lacksPreview(source: string | undefined): boolean {
  const rules = readRulesFile(source);
  return typeof rules !== 'string' && rules.preview === undefined;
}
