import { parseXml, XmlElement } from '@rgrove/parse-xml';
import { type Failure, numbering, SCRIPT_FILE, type TestReport } from './report.ts';

/** Runners copy the output of tests into their reports, with characters that XML forbids. */
// eslint-disable-next-line no-control-regex
const FORBIDDEN = /[\u0000-\u0008\u000B\u000C\u000E-\u001F\uFFFE\uFFFF]|&#(?:x1b|27|x?0+);/gi;
const NO_SINGLE_TEST = /^(?:|initializationError|classMethod|TestMain|\[(?:build|setup) failed\])$/;

/** Returns undefined for XML of another kind. */
export function readJunit(text: string): TestReport | undefined {
  if (!/<testsuites?[\s>/]/.test(text)) return undefined;
  const failures: Failure[] = [];
  const numbered = numbering();
  const names: string[] = [];
  const visit = (element: XmlElement, suites: readonly string[]): void => {
    const { name = '', classname = '' } = element.attributes;
    const children = element.children.filter((child) => child instanceof XmlElement);
    const problem = children.find((child) => child.name === 'failure' || child.name === 'error');
    if (element.name !== 'testcase') {
      const path = element.name === 'testsuite' ? [...suites, name] : suites;
      if (problem !== undefined) failures.push({ name: name || 'the test suite', detail: problem.text });
      for (const child of children) visit(child, path);
      return;
    }
    const parts = new Set([...suites, classname, name].filter((part) => part !== '' && part !== 'pytest'));
    const title = numbered([...parts].join(' › '));
    if (children.some((child) => child.name === 'skipped')) return;
    if (problem === undefined) {
      names.push(title);
      return;
    }
    const message = problem.attributes['message'] ?? '';
    const isWhole =
      NO_SINGLE_TEST.test(name) ||
      SCRIPT_FILE.test(name) ||
      /^(?:collection failure|internal error|failed on setup)/.test(message);
    failures.push({ name: title, [isWhole ? 'detail' : 'message']: `${message}\n${problem.text}` });
  };
  try {
    const { root } = parseXml(text.replaceAll(FORBIDDEN, '').trimStart(), { ignoreUndefinedEntities: true });
    if (root !== null) visit(root, []);
    return { passed: names.length, names, failures, isComplete: true, isStopped: false };
  } catch {
    // A runner that crashes leaves half a file.
    return { passed: names.length, names, failures, isComplete: false, isStopped: false };
  }
}
