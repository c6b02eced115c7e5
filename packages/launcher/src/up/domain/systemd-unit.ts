/** The unit with which systemd runs `whoosh up` for one user. */
import { machineVariables } from '@whoosh/ecosystems';
import { type Variables, withValues } from './layers.ts';

/** What WHOOSH itself needs of the shell, beside what it gives to agents. A proxy keeps its password. */
const FOR_WHOOSH =
  /^(?:(?:HTTPS?|ALL)_PROXY|NODE_USE_(?:ENV_PROXY|SYSTEM_CA)|XDG_(?:CACHE|CONFIG|DATA)_HOME|POSTGRES_BIN)$/i;
const SET_BY_SYSTEMD = /^(?:HOME|USER|LOGNAME)$/;
/** The settings of WHOOSH belong into its data folder. */
const SETTING =
  /^(?:WHOOSH_(?!HOME$|URL$|TOKEN(?:_FILE)?$)|BACKBEAT_|NATS_|DEV_|(?:LOG_LEVEL|ENVIRONMENT|DISCOVERY_METHOD|DOCKER_HOST)$)/;

export const UNIT_MARK = '# Written by `whoosh service install`.';

/** @param command the program and its arguments */
export function systemdUnit(command: readonly string[], home: string, shell: Variables): string {
  const variables = Object.entries({ ...unitVariables(shell), WHOOSH_HOME: home });
  return `${UNIT_MARK}
[Unit]
Description=WHOOSH
StartLimitIntervalSec=0

[Service]
ExecStart=${command.map((word) => systemdString(word).replaceAll('$', '$$$$')).join(' ')}
${variables.map(([name, value]) => `Environment=${systemdString(`${name}=${value}`)}`).join('\n')}
Restart=on-failure
RestartSec=10
# When the kernel kills a test for lack of memory, all other work goes on.
OOMPolicy=continue
# WHOOSH stops its own processes in the right order.
KillMode=mixed
TimeoutStopSec=120

[Install]
WantedBy=default.target
`;
}

/** The variables of this shell that the unit gets. The address of a mirror loses its password. */
export function unitVariables(shell: Variables): Record<string, string> {
  return Object.fromEntries([
    ...Object.entries(machineVariables(shell)).filter(([name]) => !SET_BY_SYSTEMD.test(name)),
    ...Object.entries(withValues(shell)).filter(([name]) => FOR_WHOOSH.test(name)),
  ]);
}

/** The settings of this shell that the unit does not have. */
export function shellSettings(shell: Variables): string[] {
  return Object.keys(shell).filter((name) => shell[name] && SETTING.test(name));
}

function systemdString(text: string): string {
  return `"${text.replaceAll(/["\\]/g, '\\$&').replaceAll('\n', '\\n').replaceAll('%', '%%')}"`;
}
