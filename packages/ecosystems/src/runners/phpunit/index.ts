import { type Runner } from '../runner.ts';
import { wordsOf } from '../words.ts';
import { HOOK } from './hook.ts';
import { readPhpunit } from './output.ts';

/** Examples: `testAdds`, `CartTest::testAdds` and `CartTest › testAdds with data set #2`. */
const METHOD = /^(?:\S+(?: › |::))?(\w+)(?: with data set .*| \(\d+\))?$/s;

export const phpunit: Runner = {
  name: 'phpunit',
  command: /phpunit|artisan test/,
  failFast: /--stop-on-(?:failure|error|defect)/,
  // The PHP of conda-forge has no php.ini, and so would allow a suite only 128 MB.
  files: () => ({
    'phpunit.php': HOOK,
    'phpunit.ini': 'auto_prepend_file="${WHOOSH_PHP_HOOK}"\nmemory_limit=-1\n',
  }),
  variables: ({ folder, only }, present) => ({
    // An empty entry stands for PHP's own folder.
    PHP_INI_SCAN_DIR: `${present['PHP_INI_SCAN_DIR'] ?? ''}:${folder}`,
    WHOOSH_PHP_HOOK: `${folder}/phpunit.php`,
    WHOOSH_PHP_TESTS: wordsOf(only, METHOD)?.join('|') ?? '*',
  }),
  choice: { by: 'name', files: /\.php$/ },
  readers: [readPhpunit],
  names: {
    isMadeOf: (reported, title) =>
      reported.includes(' with data set ') && METHOD.exec(reported)?.[1] === title,
  },
  messages: {
    unloadedFile: /Error in bootstrap script|An error occurred inside PHPUnit/,
    notInstalled: /PHPUnit requires (?:the .* extensions|PHP)/,
    // Example: `1) CartTest::testAdds`.
    testTitle: /^\d+\) [\w\\]+::\w/,
  },
  settings: { files: /^phpunit(?:\.dist)?\.xml(?:\.dist)?$/ },
};
