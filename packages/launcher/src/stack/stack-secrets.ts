/** `make stack-secrets`: writes the files in `deploy/secrets` that the stack files name. Existing values stay. */
import { messageOf } from '../run/print-error.ts';
import { loadEnvironment } from '../files/load-environment.ts';
import { secretsDirectory, writeSecrets } from './write-secrets.ts';

try {
  const names = Object.keys(await writeSecrets(loadEnvironment()));
  console.log(`${secretsDirectory}: ${names.join(', ')}`);
} catch (cause) {
  console.error(messageOf(cause));
  process.exit(1);
}
