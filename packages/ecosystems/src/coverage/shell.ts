import { shellWord } from '@whoosh/stdx';

/** A script in `bin` that stands for a program. It leaves the PATH first, so that it finds the real one, and the tests never see it. */
export function wrapperScript(bin: string, body: string): string {
  return `#!/bin/sh
own=${shellWord(bin)}
while case $PATH in *"$own":*) true ;; *) false ;; esac; do PATH=\${PATH%%"$own":*}\${PATH#*"$own":}; done
${body}
`;
}

/**
 * A command such as `PYTHONPATH=src pytest` replaces the variable that loads a collector. This puts a shell word before each such value.
 * The hook for Node contains the text of this function.
 */
export function prefixAssignments(line: string, name: string, word: string): string {
  const tokens = new RegExp(`\\\\.|'[^']*'|"(?:\\\\.|[^"\\\\])*"|((?:^|[\\s;&|(])${name}=)`, 'g');
  return line.replace(tokens, (token, assignment?: string) => (assignment ? token + word : token));
}
