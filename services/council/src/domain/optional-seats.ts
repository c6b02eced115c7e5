/** Which seats a council gets besides its core seats. */
import { relevantProse, topicsIn } from '@whoosh/stdx';

export const OPTIONAL_ROLES = ['sec-lead', 'devops-lead', 'ux-lead'] as const;
export type OptionalRole = (typeof OPTIONAL_ROLES)[number];

export interface Brief {
  readonly title: string;
  readonly body: string;
  readonly labels: readonly string[];
}

export interface OptionalSeat {
  readonly role: OptionalRole;
  /** Why the council has the seat, with the words from the brief. */
  readonly why: string;
}

/** Only this much of a brief is read. */
const BRIEF_CHARACTERS_MAX = 64 * 1024;
const TOPICS_SHOWN_MAX = 5;

interface Vocabulary {
  readonly role: OptionalRole;
  /** Requests the seat itself. */
  readonly request: RegExp;
  /** Topics that need the seat. */
  readonly topics: RegExp;
}

const VOCABULARIES: readonly Vocabulary[] = [
  {
    role: 'sec-lead',
    request: /\b(?:sec(?:urity)?[ -]lead|security (?:engineer|officer|review))\b/gi,
    topics:
      /\b(?:secur(?:e|ity|ely)|auth(?:entication|orization|orisation)|oauth2?|oidc|sso|saml|jwt|mfa|2fa|passwords?|passkeys?|credentials?|secrets?|encrypt(?:ed|ion|s)?|tls|mtls|pii|gdpr|hipaa|pci(?:-dss)?|soc ?2|threat model|vulnerabilit(?:y|ies)|penetration tests?|audit (?:log|trail)s?|access control|rbac|permissions?|payments?|personal data)\b/gi,
  },
  {
    role: 'devops-lead',
    request: /\b(?:devops[ -]lead|(?:devops|sre|site reliability|platform) engineer)\b/gi,
    topics:
      /\b(?:devops|deploy(?:s|ed|ment|ments)?|ci\/cd|ci pipelines?|continuous (?:integration|delivery|deployment)|docker(?:file)?|containers?|kubernetes|k8s|helm|swarm|terraform|ansible|infrastructure|observability|monitoring|alerting|autoscal(?:e|ing)|high availability|failover|rollbacks?|zero[ -]downtime|on-premises?|on-prem|aws|azure|gcp|backups?|disaster recovery|slos?|slas?)\b/gi,
  },
  {
    role: 'ux-lead',
    request: /\b(?:(?:ux|ui\/ux|design)[ -]lead|ux (?:designer|research(?:er)?))\b/gi,
    topics:
      /\b(?:ux|ui|user interfaces?|user experience|usability|accessib(?:le|ility)|a11y|wcag|wireframes?|mock-?ups?|prototypes?|onboarding|dashboards?|web (?:app|page|site)s?|websites?|frontends?|front-ends?|mobile apps?|responsive|dark mode|screens?|design system|user journeys?|personas?)\b/gi,
  },
];

/**
 * The optional seats that a brief needs, by its labels, by request, or by its topics. Excluded topics do not count. A further council
 * changes a plan that these members have seen, so it gets only the seats that a person has asked for.
 */
export function optionalSeats({ title, body, labels }: Brief, planNumber = 1): OptionalSeat[] {
  const prose = `${title}\n${relevantProse(body.slice(0, BRIEF_CHARACTERS_MAX))}`;
  const labelsRead = labels.map((label) => label.toLowerCase());
  return VOCABULARIES.flatMap(({ role, request, topics }): OptionalSeat[] => {
    const label = labelsRead.find((one) => one === role || one === `council:${role}`);
    if (label !== undefined) return [{ role, why: `requested by the label "${label}"` }];
    const [requested] = topicsIn(prose, request);
    if (requested !== undefined) return [{ role, why: `requested in the brief: "${requested}"` }];
    const found = topicsIn(prose, topics).slice(0, TOPICS_SHOWN_MAX);
    if (found.length === 0 || planNumber > 1) return [];
    return [{ role, why: `the brief mentions ${found.map((topic) => `"${topic}"`).join(', ')}` }];
  });
}
