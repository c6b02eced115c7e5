import { dockerProgram, readImageOptions, rollOut, stackOptions } from '@whoosh/launcher';

/** Deploys the stack again, as `make stack-deploy` does. */
export async function deploy(
  version: string,
  variables: Readonly<Record<string, string>> = {},
  env = {},
): Promise<void> {
  const images = readImageOptions({}, version);
  const options = stackOptions(process.env, images, { count: 1, withData: [] });
  const agent = { WHOOSH_AGENT_IMAGE: process.env['WHOOSH_AGENT_IMAGE'] ?? '' };
  await rollOut({
    ...options,
    variables: { ...options.variables, ...agent, ...variables },
    env,
    docker: await dockerProgram(),
    print: (line) => console.log(line),
  });
}
