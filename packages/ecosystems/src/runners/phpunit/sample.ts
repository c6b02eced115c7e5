import { type Sample } from '../../sample.ts';
import { doublingSample, oneFile } from '../sample-project.ts';

/** The machine must have PHPUnit. Behind a script, only the hook reaches it. */
export const SAMPLES: readonly Sample[] = [
  doublingSample({
    check: 'sh check.sh',
    names: ['testTwo', 'testThree'],
    files: (expression) => ({
      'check.sh': 'phpunit --bootstrap twice.php tests\n',
      'twice.php': `<?php\nfunction twice($n)\n{\n    return $${expression};\n}\n`,
    }),
    tests: oneFile(
      'tests/TwiceTest.php',
      '<?php\nclass TwiceTest extends PHPUnit\\Framework\\TestCase\n{',
      ({ name, input, result }) =>
        `    /**\n     * @testWith [${input}]\n     */\n    public function ${name}($n)\n    {\n        $this->assertSame(${result}, twice($n));\n    }`,
      '}\n',
    ),
  }),
];
