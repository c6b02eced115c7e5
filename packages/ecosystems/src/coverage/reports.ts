/** Reads the coverage reports that a check writes itself: LCOV, Cobertura and JaCoCo. */
import { parseXml, XmlElement } from '@rgrove/parse-xml';
import { baseName, resolvePath } from '@whoosh/stdx';
import { findSyntax } from '../languages/index.ts';
import { type Lines, type Measurement, toLines } from './collector.ts';

interface ReportedFile {
  /** The paths that the report can mean, the most exact one first. */
  readonly names: readonly string[];
  readonly hits: readonly (readonly [line: number, count: number])[];
}

const XML_REPORT = /^\s*(?:<[?!][^>]*>\s*)*<(?:coverage|report)[\s>]/;
/** Some tools count each line of a function, such as `} else {`. */
const NO_CODE = /^(?:[\s()[\]{};,]|else\b|end\b)*$/;

export function isCoverageReport(text: string): boolean {
  return /^\s*(?:TN|SF):/.test(text) || (XML_REPORT.test(text) && !text.includes('<testsuite'));
}

/** A file that no report has is missing in the result, because the tool's settings can exclude it. */
export function readCoverageReports(
  texts: readonly string[],
  { checkout, sources, tracked }: Pick<Measurement, 'checkout' | 'sources' | 'tracked'>,
): Map<string, Lines> {
  const files = texts.flatMap((text) => (XML_REPORT.test(text) ? readXml(text) : readLcov(text)));
  const byName = Map.groupBy(tracked, baseName);
  const byPath = Map.groupBy(files, ({ names }) =>
    names
      .map((name) => name.replaceAll('\\', '/'))
      .map((name) => findPath(name, checkout, byName.get(baseName(name)) ?? []))
      .find(Boolean),
  );
  const found = new Map<string, Lines>();
  for (const [path, text] of sources) {
    const hits = byPath.get(path)?.flatMap((file) => file.hits);
    if (!hits?.length) continue;
    const lines = text
      .replaceAll(/^[ \t]*\/\*[^]*?\*\//gm, (comment) => comment.replaceAll(/./g, ''))
      .split('\n');
    const { comments } = findSyntax(path);
    const isCode = (line: number) => !NO_CODE.test(lines[line - 1]?.split(comments.line)[0] ?? '');
    const run = new Set(hits.flatMap(([line, count]) => (count > 0 ? line : [])));
    found.set(path, toLines(hits.map(([line]) => line).filter(isCode), run));
  }
  return found;
}

/** Tools name a file from the checkout, from a source folder or from a module. A name that fits several files fits none. */
function findPath(name: string, checkout: string, paths: readonly string[]): string | undefined {
  const [absolute, tail] = [resolvePath(checkout, name), resolvePath('/', name)];
  const exact = paths.find((path) => `${checkout}/${path}` === absolute);
  if (exact !== undefined || name.startsWith(`${checkout}/`)) return exact;
  const similar = paths.filter((path) => `/${path}`.endsWith(tail) || tail.endsWith(`/${path}`));
  return similar.length === 1 ? similar[0] : undefined;
}

function readLcov(text: string): ReportedFile[] {
  return text
    .split(/^end_of_record/m)
    .slice(0, -1)
    .map((record) => ({
      names: /^SF:(.+)/m.exec(record)?.slice(1) ?? [],
      hits: Array.from(
        record.matchAll(/^DA:(\d+),(\d+)/gm),
        ([, line, count]) => [Number(line), Number(count)] as const,
      ),
    }));
}

function readXml(text: string): ReportedFile[] {
  const { root } = parseXml(text.trimStart(), { ignoreUndefinedEntities: true });
  if (root === null) return [];
  const hitsOf = (file: XmlElement, line: string, count: string): ReportedFile['hits'] =>
    findAll(file, 'line').map(({ attributes }) => [Number(attributes[line]), Number(attributes[count])]);
  if (root.name === 'report')
    return findAll(root, 'package').flatMap((folder) =>
      findAll(folder, 'sourcefile').map((file) => ({
        names: [`./${folder.attributes['name']}/${file.attributes['name']}`],
        hits: hitsOf(file, 'nr', 'ci'),
      })),
    );
  const folders = findAll(root, 'source').map((source) => `${source.text.trim()}/`);
  return findAll(root, 'class').map((file) => ({
    names: [...folders, ''].map((folder) => `${folder}${file.attributes['filename']}`),
    hits: hitsOf(file, 'number', 'hits'),
  }));
}

function findAll(parent: XmlElement, name: string): XmlElement[] {
  return parent.children
    .filter((child) => child instanceof XmlElement)
    .flatMap((child) => (child.name === name ? child : findAll(child, name)));
}
