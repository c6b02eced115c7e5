import { type Sample } from '../../sample.ts';

const source = (result: string): string =>
  `<?php\nnamespace Shop;\n\nclass Cart\n{\n    public static function twice($n)\n    {\n        return ${result};\n    }\n}\n`;
const testFile = (name: string, n: number): string => String.raw`<?php
namespace Tests;

class ${name}Test extends \PHPUnit\Framework\TestCase
{
    public function test${name}(): void
    {
        $this->assertSame(${2 * n}, \Shop\Cart::twice(${n}));
    }
}
`;

function sample(bootstrap: string, files: Sample['base']): Sample {
  return {
    base: {
      'phpunit.xml': `<phpunit bootstrap="${bootstrap}"><testsuites><testsuite name="all"><directory>tests</directory></testsuite></testsuites></phpunit>\n`,
      'src/Cart.php': source('$n + 2'),
      'tests/TwoTest.php': testFile('Two', 2),
      ...files,
    },
    test: { 'tests/ThreeTest.php': testFile('Three', 3) },
    fix: { 'src/Cart.php': source('$n * 2') },
    testName: 'testThree',
    check: 'PATH="$PWD"/vendor/bin:"$PATH" phpunit',
  };
}

const MANIFEST = { autoload: { classmap: ['src'] }, repositories: [{ 'packagist.org': false }] };

/** Without access to their hosts, the machine must have Composer and PHPUnit. */
export const SAMPLES: readonly Sample[] = [
  sample('vendor/autoload.php', { 'composer.json': JSON.stringify(MANIFEST) }),
  sample('src/Cart.php', {}),
];
