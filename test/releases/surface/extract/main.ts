/**
 * Prints the public surface of the checkout that its argument names. It needs a process of its own, because it replaces `runService`
 * and Commander's parser while it loads the code.
 */
import { formatSurface } from '../stored-surface.ts';
import { Checkout } from './checkout.ts';
import { extractCommands } from './commands.ts';
import { extractDeclarations } from './declarations.ts';
import { extractExports } from './exports.ts';
import { extractMessages } from './messages.ts';
import { extractRoutes } from './routes.ts';
import { extractSettings } from './settings.ts';

const checkout = new Checkout(process.argv[2] ?? '.');
process.stdout.write(
  formatSurface({
    ...extractDeclarations(checkout),
    ...(await extractSettings(checkout)),
    ...(await extractRoutes(checkout)),
    ...(await extractMessages(checkout)),
    ...(await extractCommands(checkout)),
    ...(await extractExports(checkout)),
  }),
);
