/** Finds the servers and variables that a repository describes outside of the jobs that run. */
import { type Folder, isMachineVariable } from '@whoosh/ecosystems';
import { SERVER_KINDS } from '@whoosh/ecosystems/servers';
import { VariableName } from '@whoosh/repository-rules';
import { type LeftOut } from '../plan/plan.ts';
import { parentFolder } from '../repository/repository-folder.ts';
import { findContainers, readVariables } from './ci/read/containers.ts';
import { findMissing, type Texts } from './ci/read/expressions.ts';
import { type TranslatedJob } from './ci/translate/job-facts.ts';
import { type Server, serverOf, serverOfUrl } from './ci/translate/servers.ts';

const FILES_MAX = 6;
const VARIABLES_MAX = 100;
const COMPOSE_FILE = /(?:^|\/)(?:docker-)?compose(?![.-](?:override|prod))(?:[.-][\w.-]+)?\.ya?ml$/;
const COMPOSE_FOLDER = /^(?:\.?(?:docker|dev|devcontainer|ci)|tests?|infra)$/;
const EXAMPLE_FILE =
  /(?:^|\/)(?:\.?env(?:[._-]test(?:ing)?)?[._-](?:example|sample|dist|template|ci|test|testing)|(?:example|sample)\.env)$/;
const FOR_TESTS = /(?<![a-z])(?:test(?:s|ing)?|ci)(?![a-z])/;
/** A runner sets the mode itself, and an install in production mode lacks the runner. */
const OTHER_MODE = /^(?:prod(?:uction)?|dev(?:elopment)?|)$/;

/** Servers, and the variables with which the application finds them. */
export interface Stack {
  readonly origin: 'ci' | 'compose' | 'example';
  readonly file: string;
  readonly servers: readonly Server[];
  readonly env: Texts;
  /** Whether the tests probably need it. Otherwise it is tried only after a failure. */
  readonly isLikely: boolean;
  readonly leftOut: readonly LeftOut[];
}

export function stackOfJob({ job, servers, leftOut }: TranslatedJob): Stack {
  const ofSteps = job.steps
    .filter(({ skip }) => skip !== 'condition' && skip !== 'publishes')
    .flatMap(({ name, run, env }) =>
      /test|spec/i.test(name + run) || SERVER_KINDS.some(({ words }) => words.test(JSON.stringify(env)))
        ? Object.entries(env)
        : [],
    );
  const isLikely = !leftOut.some(({ reason }) => reason === 'browser');
  const env = usable([...Object.entries(job.env), ...ofSteps]);
  return { origin: 'ci', file: job.file, servers, env, isLikely, leftOut: [] };
}

/** @param folders the root, and the folders of the projects */
export function findStacks(root: Folder, folders: readonly string[]): Stack[] {
  const rank = (path: string): number => (FOR_TESTS.test(path) ? 0 : /[.-](?:dev|local)/.test(path) ? 1 : 2);
  const list = (name: RegExp): string[] =>
    root.paths
      .filter((path) => name.test(path))
      .filter((path) => folders.includes(parentFolder(path)) || COMPOSE_FOLDER.test(parentFolder(path)))
      .toSorted((one, other) => rank(one) - rank(other) || one.length - other.length)
      .slice(0, FILES_MAX);
  return [
    ...list(COMPOSE_FILE)
      .map((file) => readCompose(root, file))
      .filter(({ servers, leftOut }) => servers.length + leftOut.length > 0),
    ...list(EXAMPLE_FILE).map((file): Stack => {
      const env = usable(Object.entries(readVariables(root.text(file).split('\n'), {})));
      const servers = Object.entries(env)
        .toSorted(([one], [other]) => Number(other.includes('TEST')) - Number(one.includes('TEST')))
        .flatMap(([, value]) => serverOfUrl(value, file) ?? []);
      return { origin: 'example', file, servers, env, isLikely: false, leftOut: [] };
    }),
  ];
}

/** A server with a published port is there for programs outside of the containers, such as the tests. */
function readCompose(root: Folder, file: string): Stack {
  const words = ['docker', 'compose', '-f', file, '-f', file.replace(/\.ya?ml$/, '.override$&'), 'up'];
  const { containers, unread } = findContainers([{ words, folder: '' }], { file, env: {} }, root);
  const known = containers.filter((it) => serverOf(it));
  const application = containers.find(({ image }) => image === '');
  const servers = known.flatMap((it) => serverOf(it) ?? []);
  const env = usable(Object.entries(application?.env ?? {}));
  const isLikely = FOR_TESTS.test(file) || known.some(({ ports }) => ports.length > 0);
  return { origin: 'compose', file, servers, env, isLikely, leftOut: unread };
}

function usable(variables: readonly (readonly [string, string])[]): Texts {
  return Object.fromEntries(
    variables
      .filter(
        ([name, value]) =>
          VariableName.safeParse(name).success &&
          !findMissing(value) &&
          !isMachineVariable(name, value) &&
          !OTHER_MODE.test(value) &&
          !/\$[{(]/.test(value),
      )
      .slice(0, VARIABLES_MAX),
  );
}
