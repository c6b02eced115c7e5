import { realpath, stat } from 'node:fs/promises';
import {
  sharedProfileVariables,
  type Variables,
  workspaceVariables,
} from '../domain/environment/variables.ts';
import { createHome, writeGitConfig } from './home.ts';
import { javaTrustStore, toolchainFolders, toolEnvironment } from './machine.ts';
import { findProgram } from './programs.ts';
import { createPythonLayer } from './python-layer.ts';
import { type CommandPlace } from './run-command.ts';
import { type Display } from './shown-command.ts';
import { type Tools } from './tools/tools.ts';
import { type EnvironmentOptions, type Step } from './types.ts';

export type PlaceOptions = Omit<EnvironmentOptions, 'installs' | 'defaultBranch'>;

/** A checkout and a home folder with their tools. */
export interface Place {
  readonly checkout: string;
  readonly home: string;
  /** The folder of the tools from conda-forge. */
  readonly prefix: string | undefined;
  /** Changes when installed packages may no longer fit: with other tools, another Node or another Python. */
  readonly toolchain: string;
  readonly toolSteps: readonly Step[];
  readonly readableFolders: readonly string[];
  readonly commands: CommandPlace;
  readonly display: Display;
}

export interface PlaceRequest {
  readonly checkout: string;
  readonly home: string;
  readonly label?: string | undefined;
  /** The values of `{NAME.port}` and `{NAME.data}`. */
  readonly services: Variables;
  /** Variables with the lowest priority. */
  readonly defaults?: Variables;
}

/** Creates the home folder, installs the tools, and decides the variables. */
export async function preparePlace(
  options: PlaceOptions,
  tools: Tools,
  request: PlaceRequest,
): Promise<Place> {
  const { plan, profile, gitConfig, run, signal, transcript } = options;
  const { checkout, home, label, services } = request;
  await createHome(home);
  const git = await writeGitConfig(home, gitConfig);
  const values = { home, checkout, node: process.execPath, compile_cache: '' };
  const base: Variables = {
    ...request.defaults,
    ...toolEnvironment(home),
    MISE_TRUSTED_CONFIG_PATHS: checkout,
    ...sharedProfileVariables(profile?.variables ?? {}, values),
  };
  const display = { transcript, label };
  const bare = { folder: checkout, environment: base, run, signal };
  const { prefix, steps, specs, homes } = await tools.provide(bare, display);
  const path = [...(prefix?.path ?? []), base['PATH']].join(':');
  const python = await createPythonLayer(
    home,
    { ...bare, environment: { ...base, PATH: path, HOME: home } },
    options.cache,
  );
  const sources = {
    checkout,
    home,
    base: { ...base, ...homes },
    tools: prefix,
    plan,
    services,
    git,
    javaTrustStore: javaTrustStore(),
  };
  return {
    checkout,
    home,
    prefix: prefix?.folder,
    toolchain: JSON.stringify([specs, python, await identify(findProgram('node', path))]),
    toolSteps: steps,
    readableFolders: [
      ...(prefix === undefined ? [] : [prefix.folder]),
      ...Object.values(homes),
      ...toolchainFolders(base),
    ],
    commands: { ...bare, environment: workspaceVariables(sources) },
    display,
  };
}

async function identify(program: string | undefined): Promise<string> {
  return program === undefined ? '' : `${await realpath(program)} ${(await stat(program)).size}`;
}
