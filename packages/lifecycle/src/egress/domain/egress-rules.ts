/** Decides to which hosts agents may connect. The address behind a host name is checked later, with the connection. */
import { formatTarget, hasPort, parseAuthority, type Target } from './target.ts';

export const EGRESS_MODES = ['none', 'packages', 'open'] as const;
export type EgressMode = (typeof EGRESS_MODES)[number];

/** A host of the allow-list: `host`, `*.host` for its subdomains, each with an optional port. */
export interface HostRule {
  /** As the operator wrote it. */
  readonly text: string;
  readonly host: string;
  readonly isWildcard: boolean;
  /** Undefined: the ports 80 and 443. */
  readonly port: number | undefined;
}

export interface EgressRules {
  readonly mode: EgressMode;
  /** The package registries. They count only with the mode `packages`. */
  readonly registries: readonly HostRule[];
  /** General storage to which downloads lead. It counts with the mode `packages`, and only for an install of a default branch. */
  readonly storage?: readonly HostRule[];
  /** The hosts that the operator has added. They count with every mode. */
  readonly allowed: readonly HostRule[];
  /** The hosts from which the proxy loads files for screenshots. They get no connection of a client. */
  readonly assets?: readonly HostRule[];
}

export type EgressDecision =
  | { readonly isAllowed: true; /** The rule that allows it. */ readonly rule: string }
  | { readonly isAllowed: false; readonly reason: string; readonly isForInstalls?: true };

const WEB_PORTS: readonly number[] = [80, 443];

/** Returns undefined when the text is no host rule. */
export function parseHostRule(text: string): HostRule | undefined {
  const isWildcard = text.startsWith('*.');
  const host = isWildcard ? text.slice(2) : text;
  const target = parseAuthority(hasPort(host) ? host : `${host}:443`);
  // A wildcard for a whole top-level domain would allow hosts of anybody.
  if (target === undefined || (isWildcard && !/\..*[a-z]/.test(target.host))) return undefined;
  return { text, host: target.host, isWildcard, port: hasPort(host) ? target.port : undefined };
}

/** The hosts in a text with one per line. `#` begins a comment. */
export function parseHostList(text: string, file: string = 'package-registries.txt'): HostRule[] {
  const lines = text.split('\n').map((line) => line.replace(/#.*/, '').trim());
  return lines.flatMap((line, at) => {
    const rule = line === '' ? [] : parseHostRule(line);
    if (rule !== undefined) return rule;
    throw new Error(
      `${file}, line ${at + 1}: write one host, such as example.com, *.example.com or example.com:8081`,
    );
  });
}

export function decideEgress(
  { mode, registries, storage = [], allowed }: EgressRules,
  target: Target,
  isInstall: boolean = false,
): EgressDecision {
  const rules = mode === 'packages' ? [...allowed, ...registries, ...(isInstall ? storage : [])] : allowed;
  const rule = findRule(rules, target);
  if (rule !== undefined) return { isAllowed: true, rule: rule.text };
  if (mode === 'open') return { isAllowed: true, rule: 'open' };
  const isForInstalls = mode === 'packages' && findRule(storage, target) !== undefined;
  if (!isForInstalls) return { isAllowed: false, reason: reasonFor(mode, target) };
  return {
    isAllowed: false,
    isForInstalls,
    reason: `${reasonFor(mode, target)} Without that, only the install of the default branch reaches it.`,
  };
}

export function findRule(rules: readonly HostRule[], target: Target): HostRule | undefined {
  return rules.find(({ host, isWildcard, port }) => {
    const isHost = isWildcard ? target.host.endsWith(`.${host}`) : target.host === host;
    return isHost && (port === undefined ? WEB_PORTS.includes(target.port) : port === target.port);
  });
}

function reasonFor(mode: 'none' | 'packages', target: Target): string {
  const present = mode === 'none' ? 'no host' : 'package registries only';
  return `WHOOSH agents may not connect to ${formatTarget(target)}. WHOOSH_AGENT_EGRESS=${mode} allows ${present}. An operator can add ${formatTarget(target, WEB_PORTS)} to WHOOSH_AGENT_EGRESS_ALLOW.`;
}
