import { type Sample } from '../../sample.ts';
import { nativeSample } from '../native/sample-project.ts';

export const SAMPLES: readonly Sample[] = [
  {
    ...nativeSample('make --keep-going test', {
      Makefile:
        'test: $(patsubst %.c,%.run,$(wildcard tests/*.c))\n\n%.run: %.c\n\t$(CC) -o $*.out $< cart.c\n\t$*.out\n',
    }),
    hasNoRunner: true,
  },
];
