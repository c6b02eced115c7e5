/** Decides which files the browser for screenshots may load. */
import { type EgressDecision, type EgressRules, findRule } from './egress-rules.ts';
import { formatTarget, parseAuthority, type Target } from './target.ts';

export const ASSET_PATH = '/asset?';
const URL_CHARACTERS_MAX = 2_000;
const PORTS: Readonly<Record<string, number>> = { 'http:': 80, 'https:': 443 };

export interface Asset {
  readonly url: URL;
  readonly target: Target;
}

/** Reads `/asset?url=ADDRESS`. Returns undefined unless that is a web address without a login. */
export function parseAsset(path: string): Asset | undefined {
  const url = URL.parse(new URLSearchParams(path.slice(ASSET_PATH.length)).get('url') ?? '');
  const usual = url && PORTS[url.protocol];
  if (!url || !usual || url.username || url.password || url.href.length > URL_CHARACTERS_MAX)
    return undefined;
  const target = parseAuthority(`${url.hostname}:${url.port || usual}`);
  return target && { url, target };
}

export function decideAsset({ mode, assets = [] }: EgressRules, target: Target): EgressDecision {
  if (mode === 'none') return { isAllowed: false, reason: 'WHOOSH_AGENT_EGRESS=none allows no asset host.' };
  const rule = findRule(assets, target);
  if (rule !== undefined) return { isAllowed: true, rule: rule.text };
  const host = formatTarget(target, Object.values(PORTS));
  return { isAllowed: false, reason: `An operator can add ${host} to WHOOSH_PREVIEW_ASSET_HOSTS.` };
}
