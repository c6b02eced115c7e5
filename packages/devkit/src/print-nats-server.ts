/** Installs nats-server, if none is found, and prints its path. */
import { natsServerBinary } from '@whoosh/servers';

try {
  console.log(`nats-server: ${await natsServerBinary()}`);
} catch (cause) {
  console.error(cause instanceof Error ? cause.message : String(cause));
  process.exit(1);
}
