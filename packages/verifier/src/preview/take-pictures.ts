/** Starts the application of one commit in a fresh checkout, and takes screenshots of its pages. */
import { join } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { previews, proof } from '@whoosh/contracts';
import { findBrowser } from '@whoosh/lifecycle';
import { type RulesFile } from '@whoosh/repository-rules';
import { shellWord } from '@whoosh/stdx';
import {
  BROWSER_FLAGS,
  browserProgram,
  endsPreparation,
  type CheckoutOptions,
  type EnvironmentOptions,
  lockPort,
  openCheckout,
  reservePort,
  runCommand,
  type RunningCommand,
} from '@whoosh/workspace';
import { UNCONFINED } from '@whoosh/workspace/isolation';
import { describeStep, findFailedSteps } from '../checks/domain/preparation.ts';
import { type CameraRequest, CameraResult, type CommitPictures, Shot } from './domain/shots.ts';

const CAMERA = fileURLToPath(new URL('./inside/camera.ts', import.meta.url));
const COMMIT_TIMEOUT_MS = 10 * 60_000;
const START_TIMEOUT_MS = 2 * 60_000;
const SEED_TIMEOUT_MS = 3 * 60_000;
const POLL_MS = 100;
/** The comparison needs the PNG also when it is too large for an upload. */
const PNG_BYTES_MAX = 24 * 1024 * 1024;
const NO_BROWSER =
  'The machine or the image of the agent has no Chromium. `whoosh doctor` says how to get it.';

type PictureOptions = CheckoutOptions & Pick<EnvironmentOptions, 'run' | 'timeoutMs'>;

export interface PictureRequest extends Omit<NonNullable<RulesFile['preview']>, 'pages'> {
  readonly commit: string;
  /** The address of the egress proxy, which loads the files of asset hosts. */
  readonly proxy?: string | undefined;
  readonly pages: readonly string[];
  readonly label: string;
}

export async function takePictures(
  options: PictureOptions,
  request: PictureRequest,
): Promise<CommitPictures> {
  const limit = AbortSignal.timeout(COMMIT_TIMEOUT_MS);
  const signal = AbortSignal.any([options.signal, limit]);
  try {
    return await inFreshCheckout({ ...options, signal }, request);
  } catch (cause) {
    if (!limit.aborted) throw cause;
    return failed(`It was stopped after ${COMMIT_TIMEOUT_MS / 60_000} minutes.`);
  }
}

async function inFreshCheckout(options: PictureOptions, request: PictureRequest): Promise<CommitPictures> {
  const browser = findBrowser();
  if (browser === undefined) return failed(NO_BROWSER);
  const { isolation, signal } = options;
  await using resources = new AsyncDisposableStack();
  const port = request.port ?? resources.use(await reservePort()).port;
  if (request.port !== undefined && !isolation.ownNetwork)
    while (resources.use(await lockPort(port)) === undefined) await wait(POLL_MS, undefined, { signal });
  // Otherwise the screenshots would show that program.
  if (isolation.ownNetwork?.isFree(port) !== true && (await UNCONFINED.accepts(port)))
    return failed(`Another program uses port ${port}. Without \`preview.port\`, WHOOSH chooses a free one.`);
  const { workspace, home } = resources.use(await openCheckout(options, request));
  const isOpen = () => isolation.sandboxOf(home).accepts(port);
  const blocking = workspace.steps.find(endsPreparation);
  if (blocking) return failed(describeStep(blocking), blocking.output);
  const variables = { PORT: String(port) };
  const application = resources.use(workspace.start(request.start, variables));
  const problem = await untilListening(application, isOpen, Math.min(options.timeoutMs, START_TIMEOUT_MS));
  if (problem !== undefined) {
    const steps = findFailedSteps(workspace.steps).map(describeStep);
    const where = request.port === undefined ? 'the port in `PORT`' : `port ${port}`;
    const text = [`\`preview.start\` ${problem} without listening on ${where}.`, ...steps].join(' ');
    return failed(text, (await application.readOutput()).output);
  }
  if (request.seed !== undefined) {
    const seeding = { variables, timeoutMs: SEED_TIMEOUT_MS, label: request.label };
    const { exitCode, output } = await workspace.run('seed', request.seed, seeding);
    const end = exitCode === null ? 'was stopped at its time limit' : `has ended with exit code ${exitCode}`;
    if (exitCode !== 0) return failed(`\`preview.seed\` ${end}.`, output);
  }
  return await runCamera(options, join(home, 'tmp/camera'), request, { browser, port });
}

/** Returns what the command has done instead. */
async function untilListening(
  command: RunningCommand,
  isOpen: () => Promise<boolean>,
  limitMs: number,
): Promise<string | undefined> {
  const endMs = performance.now() + limitMs;
  while (!(await isOpen())) {
    const exitCode = await command.wait(0);
    // A command can end and leave its server running.
    if (exitCode !== null && (exitCode !== 0 || (await command.countProcesses()) === 0))
      return `has ended with exit code ${exitCode}`;
    if (performance.now() > endMs) return `has run for ${Math.round(limitMs / 1_000)} s`;
    await wait(POLL_MS);
  }
  return undefined;
}

/** The camera gets no variable of the repository. */
async function runCamera(
  { isolation, run, signal }: PictureOptions,
  folder: string,
  { pages, login, proxy }: PictureRequest,
  { browser, port }: { readonly browser: string; readonly port: number },
): Promise<CommitPictures> {
  const { files, temporary } = isolation;
  const request: CameraRequest = {
    program: browserProgram(browser),
    flags: BROWSER_FLAGS,
    port,
    // The application reaches these ports too.
    opensAllPorts: isolation.isConfined,
    proxy,
    login,
    bytesMax: proof.SCREENSHOT_BYTES_MAX,
    shots: pages.flatMap((path) => previews.DEVICES.map((device) => ({ path, device }))),
  };
  await files.makeFolder(folder);
  const environment = { PATH: process.env['PATH'] ?? '', HOME: folder, TMPDIR: temporary.find(folder) };
  const { exitCode, output } = await runCommand(
    [process.execPath, CAMERA].map(shellWord).join(' '),
    { folder, isolation, environment, run, signal, input: JSON.stringify(request) },
    COMMIT_TIMEOUT_MS,
  );
  if (exitCode !== 0) return failed('Chromium has failed.', output);
  const written = CameraResult.parse(JSON.parse(String(await files.read(join(folder, 'shots.json')))));
  if (written.login !== undefined)
    return failed(`The login has failed. ${written.login.text}`, written.login.page);
  const shots = await Array.fromAsync(request.shots, async (wanted, index) => {
    const shot = Shot.parse(written.shots[index]);
    const read = (ending: string, bytesMax: number) =>
      files.readOwn(join(folder, `${index}.${ending}`), bytesMax);
    const png = shot.failure === undefined ? await read('png', PNG_BYTES_MAX) : undefined;
    const content = png && png.length > request.bytesMax ? await read('jpeg', request.bytesMax) : png;
    return { ...wanted, ...shot, png, content };
  });
  return { shots };
}

function failed(text: string, output = ''): CommitPictures {
  return { shots: [], problem: { text, ...(output.trim() !== '' && { output }) } };
}
