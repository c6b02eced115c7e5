/** This program runs in the sandbox of an application. It reads a `CameraRequest`, and writes pictures and `shots.json` into its folder. */
import { writeFile } from 'node:fs/promises';
import { resolve } from 'node:path';
import { json } from 'node:stream/consumers';
import { setTimeout as wait } from 'node:timers/promises';
import { type CameraRequest, type Shot } from '../domain/shots.ts';
import { DevTools } from './devtools.ts';
import { PageLog } from './page-log.ts';

const SCREENS = {
  desktop: { width: 1280, height: 800, mobile: false },
  phone: { width: 390, height: 844, mobile: true },
};
const SCREENS_PER_PICTURE_MAX = 2;
/** A development server compiles a page at its first request. */
const PAGE_TIMEOUT_MS = 45_000;
/** Some pages never stop requesting. */
const SETTLE_TIMEOUT_MS = 10_000;
const POLL_MS = 50;

type Send = <Result>(method: string, params?: object) => Promise<Result>;
type Wanted = CameraRequest['shots'][number];

interface Metrics {
  readonly cssVisualViewport: {
    readonly pageY: number;
    readonly clientWidth: number;
    readonly clientHeight: number;
  };
  readonly cssContentSize: { readonly height: number };
}

const request = (await json(process.stdin)) as CameraRequest;
const hosts = ['localhost', '127.0.0.1'].map((name) => `${name}:${request.port}`);

try {
  await takeAll();
} catch (cause) {
  process.stderr.write(`${(cause as Error).message}\n`);
  process.exitCode = 1;
}

async function takeAll(): Promise<void> {
  using browser = new DevTools(request.program, [
    ...request.flags,
    '--headless',
    '--disable-gpu',
    '--hide-scrollbars',
    '--no-first-run',
    '--disable-background-networking',
    '--use-mock-keychain',
    '--force-color-profile=srgb',
    '--force-prefers-reduced-motion',
    `--user-data-dir=${resolve('profile')}`,
    // All but the application goes to a proxy whose name has no address. That includes redirects, workers and other ports of loopback.
    '--proxy-server=http://blocked.invalid',
    `--proxy-bypass-list=<-loopback>;${hosts.join(';')}`,
    '--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE localhost, EXCLUDE 127.0.0.1',
    '--force-webrtc-ip-handling-policy=disable_non_proxied_udp',
    '--webrtc-ip-handling-policy=disable_non_proxied_udp',
    'about:blank',
  ]);
  await withinLimit(browser.send('Browser.getVersion'));
  const shots: Shot[] = [];
  for (const [index, wanted] of request.shots.entries())
    shots.push(await take(browser, wanted, String(index)));
  await writeFile('shots.json', JSON.stringify(shots));
}

async function take(browser: DevTools, wanted: Wanted, file: string): Promise<Shot> {
  const { targetId } = await browser.send<{ targetId: string }>('Target.createTarget', {
    url: 'about:blank',
  });
  const { sessionId } = await browser.send<{ sessionId: string }>('Target.attachToTarget', {
    targetId,
    flatten: true,
  });
  const send: Send = (method, params) => browser.send(method, params, sessionId);
  const log = new PageLog(hosts, targetId);
  browser.onEvent = (message) => {
    if (message.sessionId !== sessionId) return;
    log.add(message);
    if (message.method === 'Page.javascriptDialogOpening')
      send('Page.handleJavaScriptDialog', { accept: false }).catch(() => undefined);
  };
  const outcome = await withinLimit(open(send, log, wanted).then(() => capture(send, wanted, file))).catch(
    (cause: Error) => ({ failure: cause.message }),
  );
  const shot = { ...outcome, status: log.status, errors: [...log.errors], blocked: [...log.blocked] };
  await browser.send('Target.closeTarget', { targetId }).catch(() => undefined);
  return shot;
}

async function open(send: Send, log: PageLog, { path, device }: Wanted): Promise<void> {
  await Promise.all(['Page', 'Runtime', 'Log', 'Network'].map((domain) => send(`${domain}.enable`)));
  await send('Emulation.setDeviceMetricsOverride', { ...SCREENS[device], deviceScaleFactor: 1 });
  await send('Emulation.setTouchEmulationEnabled', { enabled: SCREENS[device].mobile });
  const { errorText } = await send<{ errorText?: string }>('Page.navigate', {
    url: `http://${hosts[0]}${path}`,
  });
  if (errorText) throw new Error(log.blocked.size > 0 ? 'It redirects to another server.' : errorText);
  const endMs = performance.now() + SETTLE_TIMEOUT_MS;
  while (!log.isQuiet && performance.now() < endMs) await wait(POLL_MS);
}

async function capture(send: Send, { device }: Wanted, file: string): Promise<Pick<Shot, 'isCut'>> {
  const { cssVisualViewport: view, cssContentSize: content } = await send<Metrics>('Page.getLayoutMetrics');
  const rest = Math.max(view.clientHeight, content.height - view.pageY);
  const height = Math.min(rest, SCREENS_PER_PICTURE_MAX * view.clientHeight);
  // A phone shrinks a page that was made for a desktop.
  const scale = SCREENS[device].width / view.clientWidth;
  const area = {
    clip: { x: 0, y: view.pageY, width: view.clientWidth, height, scale },
    captureBeyondViewport: true,
  };
  const encode = async (format: string) =>
    Buffer.from((await send<{ data: string }>('Page.captureScreenshot', { ...area, format })).data, 'base64');
  const exact = await encode('png');
  await writeFile(file, exact.length <= request.bytesMax ? exact : await encode('jpeg'));
  return { isCut: height < rest };
}

function withinLimit<Result>(work: Promise<Result>): Promise<Result> {
  const limit = wait(PAGE_TIMEOUT_MS, undefined, { ref: false }).then(() => {
    throw new Error(`It has not answered within ${PAGE_TIMEOUT_MS / 1_000} s.`);
  });
  return Promise.race([work, limit]);
}
