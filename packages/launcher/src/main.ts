#!/usr/bin/env node
/** The command `whoosh`: the client of the REST API, and the commands that run WHOOSH. */
import { processTerminal, runProgram } from '@whoosh/cli';
import { addLauncherCommands } from './commands/commands.ts';

// The reader of a pipe, such as `head`, may end first.
process.stdout.on('error', () => process.exit());
process.exitCode = await runProgram(process.argv.slice(2), processTerminal(), addLauncherCommands);
