const MASK = '***';
/** A shorter part of a secret would match ordinary text. */
const PART_CHARACTERS_MIN = 8;

/** Finds the values of secrets in texts, also in base64, in a URL and in JSON. */
export class SecretMask {
  /** No match is longer. */
  readonly matchLengthMax: number;
  readonly #whole: RegExp | undefined;
  /** This pattern also matches the single lines of a secret. */
  readonly #lines: RegExp | undefined;

  constructor(secrets: readonly string[]) {
    const values = secrets.map((secret) => secret.trim()).filter((secret) => secret !== '');
    const plain = values.flatMap(spellings);
    const encoded = values.flatMap(base64Parts);
    const lines = values.flatMap((value) => value.split(/\s*\n\s*/)).filter(isLongEnough);
    this.#whole = pattern(plain, encoded);
    this.#lines = pattern([...plain, ...lines], encoded);
    this.matchLengthMax = 3 * Math.max(0, ...[...plain, ...encoded].map((text) => text.length));
  }

  isIn(text: string): boolean {
    return this.#whole !== undefined && text.search(this.#whole) !== -1;
  }

  mask(text: string): string {
    return this.#lines === undefined ? text : text.replaceAll(this.#lines, MASK);
  }

  /** Masks the beginning of an unfinished text. The rest could begin a secret, so it belongs before the next chunk. */
  maskBeginning(text: string): { readonly masked: string; readonly rest: string } {
    let cut = Math.max(0, text.length - this.matchLengthMax);
    for (const { index, 0: match } of this.#lines === undefined ? [] : text.matchAll(this.#lines)) {
      if (index < cut) cut = Math.max(cut, index + match.length);
    }
    return { masked: this.mask(text.slice(0, cut)), rest: text.slice(cut) };
  }
}

function isLongEnough(part: string): boolean {
  return part.length >= PART_CHARACTERS_MIN;
}

function spellings(value: string): string[] {
  const inUrl = encodeURIComponent(value.toWellFormed());
  const inForm = new URLSearchParams({ v: value }).toString().slice('v='.length);
  const strict = inForm.replaceAll('+', '%20').replaceAll('%7E', '~').replaceAll('*', '%2A');
  const urls = [inUrl, inForm, strict, strict.replaceAll('%2F', '/')];
  const inLowerCase = urls.map((url) => url.replaceAll(/%../g, (code) => code.toLowerCase()));
  return [value, JSON.stringify(value).slice(1, -1), ...urls, ...inLowerCase];
}

/** The characters that depend only on the value, for each of its three positions in a longer text such as `user:token`. */
function base64Parts(value: string): string[] {
  const bytes = String.fromCodePoint(...new TextEncoder().encode(value));
  const inner = [0, 1, 2].map((offset) =>
    btoa('x'.repeat(offset) + bytes).slice(
      Math.ceil((offset * 4) / 3),
      Math.floor(((offset + bytes.length) * 4) / 3),
    ),
  );
  return [btoa(bytes), ...inner.filter(isLongEnough)].flatMap((part) => [
    part,
    part.replaceAll('+', '-').replaceAll('/', '_'),
  ]);
}

function pattern(plain: readonly string[], encoded: readonly string[]): RegExp | undefined {
  const escape = (text: string) => text.replaceAll(/[$()*+.?[\\\]^{|}]/g, String.raw`\$&`);
  const longestFirst = (texts: readonly string[]) =>
    [...new Set(texts)].toSorted((one, other) => other.length - one.length);
  // The program base64 breaks its lines.
  const wrapped = longestFirst(encoded).map((text) => Array.from(text, escape).join(String.raw`[\r\n]{0,2}`));
  const all = [...longestFirst(plain).map(escape), ...wrapped];
  return all.length === 0 ? undefined : new RegExp(all.join('|'), 'g');
}
