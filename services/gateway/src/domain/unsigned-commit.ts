import { type work } from '@whoosh/contracts';

const OBJECT = '(?:[0-9a-f]{40}|[0-9a-f]{64})';
const PERSON = String.raw`([^<>\n]*) <([^<>\n]*)> \d{1,19} [+-]\d{4}`;
/** Fewer headers than git accepts. So the signed text can be no tag, and has no second committer and no signature. */
const COMMIT = new RegExp(
  String.raw`^tree ${OBJECT}\n(?:parent ${OBJECT}\n)*author ${PERSON}\ncommitter ${PERSON}\n(?:encoding [\w-]+\n)?\n`,
);

/** The committer of an unsigned commit object. Undefined when the text is something else. */
export function committerOf(text: string): work.GitFacts['author'] {
  const [name, email] = COMMIT.exec(text)?.slice(3) ?? [];
  return name === undefined || email === undefined || text.includes('\0') ? undefined : { name, email };
}

/** Git removes punctuation from the ends of a name, and Gitea compares addresses without case. */
export function isSamePerson(a: NonNullable<work.GitFacts['author']>, b: typeof a): boolean {
  const [first, second] = [a, b].map(({ name }) => name.replaceAll(/[\s.,:;"'\\]/g, ''));
  return first === second && a.email.toLowerCase() === b.email.toLowerCase();
}
