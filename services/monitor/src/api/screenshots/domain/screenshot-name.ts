import { sha256Hex } from '@whoosh/stdx';

const DIGEST_CHARACTERS = 12;
const STEM_CHARACTERS_MAX = 60;

/** The first bytes of each type. SVG is missing, because it can contain scripts. */
const SIGNATURES: Readonly<Record<string, RegExp>> = {
  png: /^89504e470d0a1a0a.{8}49484452/,
  jpg: /^ffd8ff/,
  gif: /^474946383[79]61/,
  webp: /^52494646.{8}57454250/,
};

/**
 * The name of an image in Gitea. It ends with `suffix`, which depends only on the content, so a second upload finds the first. Returns
 * undefined when the content is no image.
 */
export function screenshotName(
  given: string,
  content: Uint8Array,
): { name: string; suffix: string } | undefined {
  const hex = content.toHex();
  const extension = Object.keys(SIGNATURES).find((type) => SIGNATURES[type]?.test(hex));
  if (extension === undefined) return undefined;
  const stem = given.replace(/\.\w+$/, '').replaceAll(/[^\p{L}\p{N}]+/gu, '-');
  const suffix = `-${sha256Hex(hex).slice(0, DIGEST_CHARACTERS)}.${extension}`;
  return { name: `${Array.from(stem).slice(0, STEM_CHARACTERS_MAX).join('')}${suffix}`, suffix };
}
