import { maskSecrets } from '@whoosh/stdx';

/** A shorter secret would be found in ordinary text. */
const SECRET_CHARACTERS_MIN = 8;

/** Returns a function that masks secrets in the text of an agent. `secrets` is called each time, because Gitea's token can change. */
export function secretMask(secrets: () => readonly string[]): (text: string) => string {
  return (text) =>
    maskSecrets(
      text,
      secrets().filter(({ length }) => length >= SECRET_CHARACTERS_MIN),
    );
}
