import { parseXml, XmlElement } from '@rgrove/parse-xml';
import { SCRIPT_FILE } from '../../languages/index.ts';
import { type Failure, numbering, type TestReport } from '../report.ts';

/** Runners copy the output of tests into their reports, with characters that XML forbids. */
// eslint-disable-next-line no-control-regex
const FORBIDDEN = /[\u0000-\u0008\u000B\u000C\u000E-\u001F\uFFFE\uFFFF]|&#(?:x1b|27|x?0+);/gi;
/** Values of `status` and `result`. CTest writes `status="disabled"`, and GoogleTest `status="notrun" result="suppressed"`. */
const NOT_RUN =
  /^(?:disabled|not[ _-]?(?:run|executed)|skip(?:ped)?|suppressed|ignored|pending|todo|untested|undefined)$/i;
/** Example: `status="fail"`. */
const FAILED = /^(?:fail(?:ed|ure)?|error(?:ed)?)$/i;
/** Runners make up a case such as `initializationError` for a class or package that fails as a whole. */
const NO_SINGLE_TEST = /^(?:|initializationError|classMethod|TestMain|\[(?:build|setup) failed\])$/;

/**
 * Names each case by its suites, its class and its name. A failure counts also in a skipped case, whose teardown can fail. Returns undefined
 * for XML of another kind.
 */
export function readJunit(text: string): TestReport | undefined {
  if (!/<testsuites?[\s>/]/.test(text)) return undefined;
  const failures: Failure[] = [];
  const numbered = numbering();
  const names: string[] = [];
  let skipped = 0;
  const visit = (element: XmlElement, suites: readonly string[]): void => {
    const { name = '', classname = '', status = '', result = '' } = element.attributes;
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
    const skip = children.find((child) => child.name === 'skipped');
    // node:test reports the error of a test that is allowed to fail.
    if (skip?.attributes['type'] === 'todo') return;
    const hasState = (pattern: RegExp): boolean => pattern.test(status) || pattern.test(result);
    if (problem === undefined && !hasState(FAILED)) {
      if (skip === undefined && !hasState(NOT_RUN)) names.push(title);
      else skipped += 1;
      return;
    }
    const message = problem?.attributes['message'] ?? '';
    const isWhole =
      NO_SINGLE_TEST.test(name) ||
      SCRIPT_FILE.test(name) ||
      /^(?:collection failure|internal error|failed on setup)/.test(message);
    failures.push({ name: title, [isWhole ? 'detail' : 'message']: `${message}\n${problem?.text ?? ''}` });
  };
  try {
    const { root } = parseXml(text.replaceAll(FORBIDDEN, '').trimStart(), { ignoreUndefinedEntities: true });
    if (root !== null) visit(root, []);
    return { passed: names.length, skipped, names, failures, isComplete: true, isStopped: false };
  } catch {
    // A runner that crashes leaves half a file.
    return { passed: names.length, names, failures, isComplete: false, isStopped: false };
  }
}
