/** Builds nats-server from the authors' source. `deploy/nats-server-build/go.sum` pins every byte of it. */
import { findExecutables, pathFolders } from '../../install/executables.ts';
import { natsBuildDirectory } from '../../paths.ts';
import { type ProgramSource, SourceUnavailable } from '../../install/program-source.ts';
import { withProgress } from '../../messages/progress.ts';
import { runProgram } from '../../processes/run-program.ts';
import { INSTALL_MS_MAX } from '../../limits.ts';

const MODULE = 'github.com/nats-io/nats-server/v2';
/** Go's own installer uses the first folder and does not change PATH. */
const MORE_FOLDERS = ['/usr/local/go/bin', '/opt/homebrew/bin'];

export const goBuild: ProgramSource = {
  name: 'go',
  async install(target, { env, print }) {
    const [go] = await findExecutables('go', [...pathFolders(env['PATH']), ...MORE_FOLDERS]);
    if (go === undefined) throw new SourceUnavailable('Go is not installed');
    const args = ['build', '-trimpath', '-buildvcs=false', '-ldflags', '-s -w', '-o', target, MODULE];
    const options = {
      cwd: natsBuildDirectory,
      // With fewer garbage collections, the compiler needs less processor time.
      env: { GOGC: '400', ...env, CGO_ENABLED: '0', GOWORK: 'off' },
      timeoutMs: INSTALL_MS_MAX,
    };
    try {
      await withProgress(
        'building nats-server with Go (some minutes, only once)',
        () => runProgram(go, args, options),
        {
          print,
        },
      );
    } catch (cause) {
      throw new SourceUnavailable(cause instanceof Error ? cause.message : String(cause), { cause });
    }
  },
};
