import { type PrintLine } from '@whoosh/servers';
import { type StackClients } from '../swarm/stack-clients.ts';
import { underLoad } from '../swarm/under-load.ts';
import { type DatabasePair } from './database.ts';

export interface DeployedStack {
  readonly stack: StackClients;
  readonly databases: DatabasePair;
  readonly print: PrintLine;
}

/** Loses the machine of PostgreSQL's primary. The standby takes over. */
export async function loseDatabase({ stack, databases, print }: DeployedStack): Promise<void> {
  await underLoad(stack, stack.rest.base, async () => {
    print('losing the primary of PostgreSQL');
    await databases.failOver();
    return stack;
  });
}
