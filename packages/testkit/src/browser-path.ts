import { findBrowser } from '@whoosh/lifecycle';

export { findBrowser as browserPath };

/** For `chromium.launch` of Playwright. By default, Chromium emulates a graphics card, which costs processor time. */
export function browserOptions(...args: string[]): { executablePath: string; args: string[] } {
  return { executablePath: findBrowser() ?? '', args: ['--disable-gpu', ...args] };
}
