/**
 * PHP runs this file before each script, so it also reaches PHPUnit behind `composer test` or `artisan test`. It asks for a log, and writes a
 * flat report from it: the log has the class up to three times in each name, and PHPUnit 9 logs a risky test as an error although it passes.
 */
export const HOOK = String.raw`<?php
call_user_func(function () {
    $chosen = getenv('WHOOSH_PHP_TESTS');
    $words = isset($_SERVER['argv'][0]) ? $_SERVER['argv'] : array('');
    if ($chosen === false || !preg_match('/^((simple-)?phpunit[-.\d]*(phar)?|pest)$/', basename($words[0]))) return;
    // A test can start PHPUnit itself.
    putenv('WHOOSH_PHP_TESTS');
    unset($_SERVER['WHOOSH_PHP_TESTS'], $_ENV['WHOOSH_PHP_TESTS']);

    $report = __DIR__ . '/phpunit-' . getmypid() . '.xml';
    $hasLog = preg_match('/\0--log-junit[\0=]([^\0]+)/', implode("\0", $words), $own);
    $log = $hasLog ? $own[1] : "$report.log";
    $added = $hasLog ? array() : array("--log-junit=$log");
    if ($chosen !== '*' && basename($words[0]) !== 'pest' && !preg_grep('/^--filter/', $words)) $added[] = "--filter=/::($chosen)\\b/";
    $end = array_search('--', $words);
    array_splice($words, $end ?: count($words), 0, $added);
    $_SERVER['argv'] = $GLOBALS['argv'] = $words;
    $_SERVER['argc'] = $GLOBALS['argc'] = count($words);

    register_shutdown_function(function () use ($log, $report) {
        $document = is_file($log) && filesize($log) > 0 ? new DOMDocument() : null;
        if (!$document || !@$document->load($log)) return;
        $tests = '';
        foreach (iterator_to_array($document->getElementsByTagName('testcase')) as $test) {
            $class = $test->getAttribute('class');
            // PHPUnit 9 makes up a test for a class without tests, and for a data provider that fails.
            if ($class === 'PHPUnit\Framework\WarningTestCase' || $test->getAttribute('name') === 'Warning') continue;
            $test->setAttribute('classname', $class ?: $test->parentNode->getAttribute('name'));
            foreach (iterator_to_array($test->getElementsByTagName('error')) as $error) {
                if (preg_match('/^PHPUnit.*(Risky|OutputError|Cover)/', $error->getAttribute('type'))) $test->removeChild($error);
            }
            foreach ($test->getElementsByTagName('*') as $problem) {
                // The first line only repeats the name.
                if (preg_match('/\n(.+)/', $problem->textContent, $line)) $problem->setAttribute('message', $line[1]);
            }
            $tests .= $document->saveXML($test) . "\n";
        }
        file_put_contents($report, "<testsuites>\n$tests</testsuites>");
    });
});
`;
