/** The code of a program with all its imports, except for the modules of Node. */
export async function bundleFile(file: string): Promise<string> {
  // Most users of devkit never need the compiler.
  const { build } = await import('rolldown');
  const { output } = await build({
    input: file,
    platform: 'node',
    write: false,
    output: { format: 'esm', codeSplitting: false },
  });
  return output[0].code;
}
