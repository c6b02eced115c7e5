/**
 * `node test/containers/run.ts swarm compose` runs the named parts side by side in one Docker Engine, or in that at `DOCKER_HOST`.
 * The images are built once, from the sources. `whoosh compose up` finds their packages in the layer cache, and adds the compiled code of
 * the tarball and the browser.
 */
import { buildCheckout } from './build-checkout.ts';
import { prepareEngine } from './prepare-engine.ts';
import { runPart } from './run-part.ts';
import { NO_ENGINE, reportError, runWithResources } from './run-with-resources.ts';

const PARTS = ['swarm', 'compose'];
const WRONG_USAGE = 2;

const names = [...new Set(process.argv.slice(2))];
if (names.length === 0 || !names.every((name) => PARTS.includes(name))) {
  console.error(`Name one or more parts: ${PARTS.join(' ')}`);
  process.exit(WRONG_USAGE);
}

const secondsSince = (startedMs: number) => Math.round((performance.now() - startedMs) / 1_000);
const print = (line: string) => console.log(`${secondsSince(0)} s | ${line}`);

await runWithResources(async (resources) => {
  const results = new Map<string, { readonly code: number; readonly seconds: number }>();
  // This runs last, after the removal of the engine.
  resources.defer(() => {
    for (const name of names) {
      const { code = 1, seconds = 0 } = results.get(name) ?? {};
      const verdict = { 0: 'ok', [NO_ENGINE]: 'NOT TESTED' }[code] ?? 'FAILED';
      console.log(`${name}: ${verdict}, ${seconds} s`);
    }
  });
  const engine = prepareEngine(resources, print);
  const version = names.includes('swarm') ? engine.then((ready) => buildCheckout(ready, print)) : undefined;
  // Compose has its own form of the code, so it also runs after a failed build of the sources.
  await Promise.allSettled([engine, version]);
  const run = async (name: string) => {
    await engine;
    return await runPart(resources, name, name === 'swarm' ? { BUILT_VERSION: (await version) ?? '' } : {});
  };
  const codes = await Promise.all(
    names.map(async (name) => {
      const startedMs = performance.now();
      const code = await run(name).catch(reportError);
      results.set(name, { code, seconds: secondsSince(startedMs) });
      return code;
    }),
  );
  // A part that cannot run here must not hide a failure of the other one.
  return codes.some((code) => code !== 0 && code !== NO_ENGINE) ? 1 : Math.max(...codes);
});
