import type { gateway } from '@whoosh/contracts';
import { type Finding } from './finding.ts';

const check = 'browser';
const EFFECT = 'so agents and tests have no browser, and WHOOSH takes no screenshots';
const INSTALL =
  'On Debian, run `sudo apt install chromium-headless-shell fonts-liberation`. On Ubuntu and macOS, install Google Chrome, because a snap cannot start in the sandbox. CHROMIUM_BIN names another program.';
const REBUILD: Readonly<Record<gateway.StartedBy, string>> = {
  compose: '`whoosh compose up`',
  stack: '`whoosh stack deploy --build`',
  up: '`whoosh compose up`, or in a swarm `whoosh stack deploy --build`',
};

/** WHOOSH works without a browser, so a missing one is a warning. */
export function browserFinding(
  services: readonly Pick<gateway.ReplicaHealth, 'details'>[],
  startedBy?: gateway.StartedBy,
): Finding[] {
  const all = services
    .flatMap(({ details }) => (details['browser'] ?? []) as gateway.BrowserHealth[])
    .map((browser) => judge(browser, startedBy));
  return [...all.filter(({ state }) => state !== 'ok'), ...all].slice(0, 1);
}

function judge({ program, image }: gateway.BrowserHealth, startedBy: gateway.StartedBy | undefined): Finding {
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
        advice: `Set AGENT_BROWSER=true, and run ${REBUILD[startedBy ?? 'up']}.`,
      }
    : {
        check,
        state: 'warning',
        text: `not checked, because the image ${image} is your own`,
        advice:
          "For screenshots and browser tests, it needs a Chromium on its PATH, such as Debian's chromium-headless-shell.",
      };
}
