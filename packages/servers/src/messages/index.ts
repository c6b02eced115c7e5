/** Progress lines, and how messages spell a command. */
export { commandLine, flagOrVariable, useSpelling } from './command-line.ts';
export { type PrintLine, printOnStderr, printOnStdout, withProgress } from './progress.ts';
