import { openBuildCaches } from './builds/build-cache.ts';
import { InstallCache } from './install/install-cache.ts';
import { Installer } from './install/installer.ts';
import { layerUnpacker } from './layers.ts';
import { equipCheckout } from './tooled-checkout.ts';
import { clientVariables, reserveServices, Services } from './services/services.ts';
import { Tools } from './tools/tools.ts';
import { type Environment, type EnvironmentOptions } from './types.ts';
import { PreparedWorkspace } from './workspace.ts';

/** Dispose also ends the workspaces that are still open. */
export function createEnvironment(common: EnvironmentOptions): Environment {
  const resources = new AsyncDisposableStack();
  const tools = resources.use(new Tools(common));
  const installs = resources.use(new InstallCache(common, tools));
  const unpackLayer = layerUnpacker(common, resources.use(new DisposableStack()));
  const open: Environment['open'] = async (wanted) => {
    const { checkout, home, label, isResumed = false, skipsInstallCache, builds: use, signal } = wanted;
    const options = signal ? { ...common, signal: AbortSignal.any([common.signal, signal]) } : common;
    await using unfinished = new AsyncDisposableStack();
    const held = unfinished.use(new AsyncDisposableStack());
    const reserved = await reserveServices(options, home, held);
    const request = { checkout, home, label, services: reserved.values, defaults: clientVariables(reserved) };
    const withTools = await equipCheckout({ ...options, plan: reserved.plan }, tools, request);
    const services = new Services(options, reserved, withTools);
    // An agent's folders outlive their sandbox, and would be incomplete without its layers.
    const tooled = { ...(await services.equip(tools, held)), unpackLayer: use && unpackLayer };
    const installCache = skipsInstallCache ? undefined : installs;
    const installer = new Installer({ ...options, tooled, installCache, installedLike: use?.installedLike });
    const builds = isResumed || skipsInstallCache ? [] : await openBuildCaches(options, tooled, use, held);
    const workspace = new PreparedWorkspace(options, { tooled, installer, services, builds, held });
    await workspace.prepare(isResumed, wanted.beforeSetup);
    resources.use(unfinished.move());
    return workspace;
  };
  return { open, [Symbol.asyncDispose]: () => resources.disposeAsync() };
}
