import { readCargo, readCtest, readGo, readGoogleTest, readGradle, readSurefire } from './compiled.ts';
import { readAva, readJest, readMocha, readNodeSpec, readVitest } from './javascript.ts';
import { readJestJson } from './jest-json.ts';
import { readJunit } from './junit.ts';
import { combine, type Reader, splitLines, type TestReport } from './report.ts';
import { readMinitest, readPytest, readRspec, readUnittest } from './scripting.ts';
import { readTap } from './tap.ts';

const READERS: readonly Reader[] = [
  readTap,
  readNodeSpec,
  readJest,
  readVitest,
  readMocha,
  readAva,
  readPytest,
  readUnittest,
  readRspec,
  readMinitest,
  readGo,
  readCargo,
  readSurefire,
  readGradle,
  readCtest,
  readGoogleTest,
];

/** One check can run several runners. Returns undefined when none has written these lines. */
export function readOutput(lines: readonly string[]): TestReport | undefined {
  return combine(READERS.map((read) => read(lines)));
}

/** @param texts of JUnit XML, TAP or Jest's JSON files. Undefined stands for a file that could not be read */
export function readReportFiles(texts: readonly (string | undefined)[]): TestReport | undefined {
  return combine(
    texts.map((text) => {
      if (text === undefined) return { passed: 0, failures: [], isComplete: false, isStopped: false };
      if (text.startsWith('{')) return readJestJson(text);
      return text.trimStart().startsWith('<') ? readJunit(text) : readTap(splitLines(text));
    }),
  );
}
