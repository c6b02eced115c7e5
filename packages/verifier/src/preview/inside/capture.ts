/** Takes the screenshot of a page that has loaded. */
import { writeFile } from 'node:fs/promises';
import { type previews } from '@whoosh/contracts';
import { type Shot } from '../domain/shots.ts';
import { SCREENS, type Tab } from './tab.ts';

const SCREENS_MAX = 6;
const JPEG_QUALITIES = [80, 50, 20];

/** The scripts below run in the page. This one removes what would differ between two screenshots of one commit. */
const HOLD_STILL = `(() => {
  for (const image of document.querySelectorAll('img[loading=lazy]')) image.loading = 'eager';
  document.activeElement?.style.setProperty('caret-color', 'transparent');
  for (const animation of document.getAnimations()) try { animation.finish(); } catch { animation.cancel(); }
})()`;

/** `hidden` is the height that the main scrolling element hides, as in a dashboard. */
const MEASURE_SCROLLING = `(() => {
  const hides = (each, axis, size) => each['scroll' + size] - each['client' + size] > 4 && /auto|scroll/.test(getComputedStyle(each)['overflow' + axis]);
  const inner = [...document.querySelectorAll('body, body *:not(textarea, select, input)')].filter(({ clientHeight }) => clientHeight > 0);
  const tall = inner.filter((each) => hides(each, 'Y', 'Height'));
  const main = tall.filter((each) => 3 * each.clientHeight > innerHeight && 3 * each.clientWidth > innerWidth);
  return {
    hidden: Math.max(0, ...main.map((each) => each.scrollHeight - each.clientHeight)),
    scrolls: tall.length > 0 || [document.documentElement, ...inner].some((each) => hides(each, 'X', 'Width')),
  };
})()`;

/** Development servers answer a build error with status 200 and an overlay. */
const READ_PAGE = `(() => {
  const has = (selector) => [...document.querySelectorAll(selector)].some((each) => each.checkVisibility());
  const isBroken = document.querySelector('vite-error-overlay, #webpack-dev-server-client-overlay, astro-dev-overlay-error');
  const isDrawn = !document.body || document.body.innerText.trim() || has('img, svg, canvas, video, iframe, input, button, [style]')
    || [...document.body.querySelectorAll('*')].some((each) => each.shadowRoot);
  return {
    address: location.pathname + location.search + location.hash,
    shows: isBroken ? 'build_error' : !isDrawn ? 'nothing' : has('input[type=password]') ? 'password_field' : 'content',
  };
})()`;

interface Scrolling {
  readonly hidden: number;
  readonly scrolls: boolean;
}

interface Metrics {
  readonly cssVisualViewport: Readonly<Record<'pageY' | 'clientWidth' | 'clientHeight', number>>;
  readonly cssContentSize: { readonly height: number };
}

/** Writes `FILE.png`, and `FILE.jpeg` when that is larger than `bytesMax`. */
export async function capture(
  tab: Tab,
  device: previews.Device,
  file: string,
  bytesMax: number,
): Promise<Pick<Shot, 'isCut' | 'address' | 'shows'>> {
  const screen = SCREENS[device];
  const measure = () => tab.send<Metrics>('Page.getLayoutMetrics');
  // A phone shrinks a page that was made for a desktop.
  const scale = screen.width / (await measure()).cssVisualViewport.clientWidth;
  const { scrolls } = await unroll(tab, device, scale);
  await tab.evaluate(HOLD_STILL);
  await tab.settle();
  const page = await tab.evaluate<Pick<Shot, 'address' | 'shows'>>(READ_PAGE);
  const { cssVisualViewport: view, cssContentSize: content } = await measure();
  const rest = Math.max(view.clientHeight, content.height - view.pageY);
  const height = Math.min(rest, (SCREENS_MAX * screen.height) / scale);
  const area = {
    clip: { x: 0, y: view.pageY, width: view.clientWidth, height, scale },
    captureBeyondViewport: true,
  };
  const save = async (format: string, quality?: number) => {
    const { data } = await tab.send<{ data: string }>('Page.captureScreenshot', { ...area, format, quality });
    const image = Buffer.from(data, 'base64');
    await writeFile(`${file}.${format}`, image);
    return image.length;
  };
  let bytes = await save('png');
  for (const quality of JPEG_QUALITIES) if (bytes > bytesMax) bytes = await save('jpeg', quality);
  if (bytes > bytesMax) throw new Error('Its screenshot is too large.');
  return { ...page, isCut: height + 1 < rest || scrolls };
}

/** A page that scrolls inside an element shows more in a higher window, unless that element has a fixed height. */
async function unroll(tab: Tab, device: previews.Device, scale: number): Promise<Scrolling> {
  const { height } = SCREENS[device];
  const first = await tab.evaluate<Scrolling>(MEASURE_SCROLLING);
  if (first.hidden === 0) return first;
  await tab.resize(device, Math.min(SCREENS_MAX * height, height + Math.ceil(first.hidden * scale)));
  await tab.evaluate('new Promise((resolve) => requestAnimationFrame(() => requestAnimationFrame(resolve)))');
  const second = await tab.evaluate<Scrolling>(MEASURE_SCROLLING);
  if (second.hidden < first.hidden) return second;
  await tab.resize(device);
  return first;
}
