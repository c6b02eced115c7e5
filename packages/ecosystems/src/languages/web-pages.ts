const PAGE =
  /\.(?:vue|svelte|astro|[jt]sx|erb|haml|slim|ejs|pug|hbs|njk|liquid|twig|blade\.php|cshtml|razor|heex|jsp|gohtml|templ)$|(?:^|\/)(?:index\.(?:html|php)|(?:templates?|views?|layouts?)\/.*\.(?:html?|jinja2?|html\.\w+))$/i;
const BESIDE_PRODUCT =
  /(?:^|\/)(?:\.[^/]+|docs?|documentation|website|examples?|samples?|demos?|tests?|__tests__|specs?|fixtures|testdata|coverage|vendor|node_modules)\//i;

/** Whether the names of its files suggest that a repository has pages for a browser. */
export function isWebApplication(paths: readonly string[]): boolean {
  return paths.some((path) => PAGE.test(path) && !BESIDE_PRODUCT.test(path));
}
