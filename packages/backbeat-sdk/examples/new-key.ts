/**
 * Creates a key. Writes the private key to a file and prints the line for the list of trusted keys.
 * node packages/backbeat-sdk/examples/new-key.ts <key name> <owner: agent_id or @pulse> <file>
 */
import { writeFileSync } from 'node:fs';
import { newPrivateKey, readSigner, trustedKeyLine } from '@whoosh/backbeat-sdk/keys';

const [keyName, owner, file] = process.argv.slice(2);
if (keyName === undefined || owner === undefined || file === undefined) {
  process.stderr.write('usage: new-key.ts <key name> <owner: agent_id or @pulse> <file>\n');
  process.exit(1);
}
const pem = newPrivateKey();
writeFileSync(file, pem, { mode: 0o600, flag: 'wx' });
process.stdout.write(`${trustedKeyLine(readSigner(keyName, pem), owner)}\n`);
