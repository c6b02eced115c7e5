/** The unit with which systemd runs `whoosh up` for one user. */
import { type Variables } from './layers.ts';

/** What programs need of the shell. The settings of WHOOSH are in its data folder. */
const PASSED_ON = /^(?:PATH|LANG|NODE_EXTRA_CA_CERTS|SSL_CERT_(?:FILE|DIR)|(?:HTTPS?|NO)_PROXY)$/i;
const SETTING = /^(?:WHOOSH_(?!HOME$|URL$|TOKEN(?:_FILE)?$)|BACKBEAT_|NATS_)/;

export const UNIT_MARK = '# Written by `whoosh service install`.';

/** @param command the program and its arguments */
export function systemdUnit(command: readonly string[], home: string, shell: Variables): string {
  const variables = [
    ...Object.entries(shell).filter(([name, value]) => value && PASSED_ON.test(name)),
    ['WHOOSH_HOME', home],
  ];
  return `${UNIT_MARK}
[Unit]
Description=WHOOSH
StartLimitIntervalSec=0

[Service]
ExecStart=${command.map((word) => quote(word).replaceAll('$', '$$$$')).join(' ')}
${variables.map(([name, value]) => `Environment=${quote(`${name}=${value}`)}`).join('\n')}
Restart=on-failure
RestartSec=10
# WHOOSH stops its own processes in the right order.
KillMode=mixed
TimeoutStopSec=120

[Install]
WantedBy=default.target
`;
}

/** The settings of this shell that the unit does not have. */
export function shellSettings(shell: Variables): string[] {
  return Object.keys(shell).filter((name) => shell[name] && SETTING.test(name));
}

function quote(text: string): string {
  return `"${text.replaceAll(/["\\]/g, '\\$&').replaceAll('\n', '\\n').replaceAll('%', '%%')}"`;
}
