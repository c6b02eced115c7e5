import type { gateway } from '@whoosh/contracts';
import { type Finding } from './finding.ts';

const check = 'browser';
const EFFECT = 'so agents and tests have no browser, and WHOOSH takes no pictures';
const INSTALL =
  'On Debian, run `sudo apt install chromium-headless-shell fonts-liberation`. On Ubuntu and macOS, install Google Chrome, because a snap cannot start in the sandbox. CHROMIUM_BIN names another program.';

/** WHOOSH works without a browser, so a missing one is a warning. */
export function browserFinding(services: readonly Pick<gateway.ReplicaHealth, 'details'>[]): Finding[] {
  const all = services
    .flatMap(({ details }) => (details['browser'] ?? []) as gateway.BrowserHealth[])
    .map(judge);
  return [...all.filter(({ state }) => state !== 'ok'), ...all].slice(0, 1);
}

function judge({ program, image }: gateway.BrowserHealth): Finding {
  if (program !== undefined) return { check, state: 'ok', text: program };
  if (image === undefined)
    return { check, state: 'warning', text: `no Chromium, ${EFFECT}`, advice: INSTALL };
  const name = image.split('/').at(-1)?.split(/[:@]/)[0];
  if (name === 'whoosh-agent-browser') return { check, state: 'ok', text: `Chromium of the image ${image}` };
  return name === 'whoosh-agent'
    ? {
        check,
        state: 'warning',
        text: `the image ${image} has no Chromium, ${EFFECT}`,
        advice: 'Set AGENT_BROWSER=true, and run `whoosh stack deploy --build` or `whoosh compose up`.',
      }
    : {
        check,
        state: 'warning',
        text: `not checked, because the image ${image} is your own`,
        advice:
          "For pictures and browser tests, it needs a Chromium on its PATH, such as Debian's chromium-headless-shell.",
      };
}
