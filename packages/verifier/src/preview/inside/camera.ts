/** This program runs in the sandbox of an application. It reads a `CameraRequest`, and writes screenshots and `shots.json` into its folder. */
import { rename, writeFile } from 'node:fs/promises';
import { resolve } from 'node:path';
import { json } from 'node:stream/consumers';
import { setTimeout as wait } from 'node:timers/promises';
import { isRedirected } from '../domain/route.ts';
import { type CameraRequest, type CameraResult, type Shot } from '../domain/shots.ts';
import { Assets } from './assets.ts';
import { capture } from './capture.ts';
import { DevTools } from './devtools.ts';
import { describePage, signIn } from './sign-in.ts';
import { type Site, Tab } from './tab.ts';

/** A development server compiles a page at its first request. */
const PAGE_TIMEOUT_MS = 45_000;
const LOGIN_TIMEOUT_MS = 2 * PAGE_TIMEOUT_MS;
const LOOPBACK = ['localhost', '127.0.0.1'];

type Wanted = CameraRequest['shots'][number];

const request = (await json(process.stdin)) as CameraRequest;
const { port, opensAllPorts, login } = request;

try {
  using browser = startBrowser();
  await withinLimit(browser.send('Browser.getVersion'));
  const result = await takeAll({
    browser,
    origin: `http://localhost:${port}`,
    isOwn: (url) => LOOPBACK.includes(url.hostname) && (opensAllPorts || url.port === String(port)),
    assets: new Assets(request.proxy),
  });
  await writeFile('shots.json', JSON.stringify(result));
} catch (cause) {
  process.stderr.write(`${(cause as Error).message}\n`);
  process.exitCode = 1;
}

function startBrowser(): DevTools {
  const direct = LOOPBACK.map((name) => (opensAllPorts ? name : `${name}:${port}`));
  return new DevTools(request.program, [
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
    // All but the application goes to a proxy whose name has no address. That includes redirects and workers.
    '--proxy-server=http://blocked.invalid',
    `--proxy-bypass-list=<-loopback>;${direct.join(';')}`,
    '--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE localhost, EXCLUDE 127.0.0.1',
    '--force-webrtc-ip-handling-policy=disable_non_proxied_udp',
    '--webrtc-ip-handling-policy=disable_non_proxied_udp',
    'about:blank',
  ]);
}

async function takeAll(site: Site): Promise<CameraResult> {
  let session: string | undefined;
  if (login !== undefined) {
    await using tab = await Tab.open(site);
    try {
      session = await withinLimit(signIn(tab, login), LOGIN_TIMEOUT_MS);
    } catch (cause) {
      const page = await withinLimit(describePage(tab)).catch(() => '');
      return { shots: [], login: { text: (cause as Error).message, page } };
    }
  }
  const shots = await Array.fromAsync(request.shots, (wanted, index) =>
    take(site, wanted, String(index), session),
  );
  // Pages such as the login form send a signed-in user away. The start page is meant to lead into the application.
  for (const [index, wanted] of login ? request.shots.entries() : []) {
    if (!isRedirected(wanted.path, shots[index]?.address) || !isRedirected(wanted.path, '/')) continue;
    const shot = await take(site, wanted, 'signed-out', 'signed_out');
    if (shot.failure || shot.status >= 400 || isRedirected(wanted.path, shot.address)) continue;
    await rename('signed-out.png', `${index}.png`);
    await rename('signed-out.jpeg', `${index}.jpeg`).catch(() => undefined);
    shots[index] = { ...shot, isSignedOut: true };
  }
  return { shots };
}

/** @param session the script of a login, or `signed_out` */
async function take(site: Site, { path, device }: Wanted, file: string, session?: string): Promise<Shot> {
  await using tab = await Tab.open(site);
  if (session === 'signed_out') {
    await tab.send('Network.clearBrowserCookies');
    await tab.send('Storage.clearDataForOrigin', { origin: site.origin, storageTypes: 'all' });
  } else if (session !== undefined)
    await tab.send('Page.addScriptToEvaluateOnNewDocument', { source: session });
  const outcome = await withinLimit(
    tab.visit(path, device).then(() => capture(tab, device, file, request.bytesMax)),
  ).catch((cause: Error) => ({ failure: cause.message }));
  return { ...outcome, ...tab.log.summary };
}

function withinLimit<Result>(work: Promise<Result>, limitMs: number = PAGE_TIMEOUT_MS): Promise<Result> {
  const limit = wait(limitMs, undefined, { ref: false }).then(() => {
    throw new Error(`It has not answered within ${limitMs / 1_000} s.`);
  });
  return Promise.race([work, limit]);
}
