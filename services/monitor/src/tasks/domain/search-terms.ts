/** Reads what a person has typed into the search of tasks. */

export type SearchTerm =
  | { readonly kind: 'word' | 'person'; readonly text: string }
  /** `repository` is `owner/name` or `name`. A bare number can also be a word of the title. */
  | {
      readonly kind: 'number';
      readonly number: number;
      readonly repository?: string;
      readonly text?: string;
    };

/** Nine digits always fit into a column of the type integer. */
const REFERENCE = /^([\w.-]+(?:\/[\w.-]+)?)?#(\d{1,9})$/;
const ADDRESS = /^https?:\/\/\S*\/([\w.-]+\/[\w.-]+)\/(?:issues|pulls)\/(\d{1,9})(?:[/?#]|$)/;

export function searchTerms(query: string): SearchTerm[] {
  const words = query.normalize('NFC').split(/[\s\0]+/);
  return [...new Set(words)].filter((word) => word !== '').map(termOf);
}

function termOf(text: string): SearchTerm {
  const [, repository, digits] = REFERENCE.exec(text) ?? ADDRESS.exec(text) ?? [];
  if (digits !== undefined)
    return { kind: 'number', number: Number(digits), ...(repository !== undefined && { repository }) };
  if (/^\d{1,9}$/.test(text)) return { kind: 'number', number: Number(text), text };
  return /^@[\w.-]+$/.test(text) ? { kind: 'person', text: text.slice(1) } : { kind: 'word', text };
}
