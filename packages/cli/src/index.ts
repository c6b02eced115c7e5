/** For a program that adds its own commands to `whoosh`. */
export { createProgram, runProgram } from './program.ts';
export { processTerminal } from './terminal.ts';
