/** Compiles the services and agents of this checkout into the given folder. The launcher starts this program. */
import { compileCheckout } from './src/pack/compile-checkout.ts';

await compileCheckout(process.argv[2]);
