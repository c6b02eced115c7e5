const VOLATILE: readonly RegExp[] = [
  // The agent host gives each run a TMPDIR such as /var/tmp/whoosh-tmp-a1B2c3/4.
  /whoosh-tmp-\w{6}\/\d+(?:\/(?:pytest-of-[^\s/]+\/)?[^\s/'":]+)?/g,
  /(?:~|(?<![\w.])(?:\/private|\/var)?)\/(?:tmp|var\/folders)\/(?:pytest-of-[^\s/]+\/)?[^\s/'":]+/g,
  /\b[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}\b|\b0x[\da-f]{6,}\b|\b(?=[a-f]*\d)(?=\d*[a-f])[\da-f]{7,64}\b/gi,
  /\b\d{4}[-/]\d\d[-/]\d\d(?:[T ]\d\d[:_]\d\d[:_]\d\d(?:[._,]\d+)?(?:Z|[+-]\d\d:?\d\d)?)?/g,
  /\b(?:Mon|Tue|Wed|Thu|Fri|Sat|Sun),? (?:\w{3} +\d+|\d+ \w{3})|(?<![\w:.])\d\d?:\d\d(?::\d\d)?(?:[.,]\d+)?\b|\b1\d{9}(?:\d{3})?\b/g,
  /(?<![\w.])(?:\d+m ?)?\d+(?:\.\d+)? ?(?:[nµum]?s|secs?|(?:milli)?seconds?|min|[kKM]i?B\/s)\b|(?<=duration_ms:? )[\d.]+|\(cached\)/g,
  /(?<=(?:localhost|\d\.\d{1,3}\.\d{1,3}|::1\]?|::):)\d{2,5}\b|(?<=\b(?:port|pid|process|seed|goroutine|node)[ :=]{1,2})\d+/gi,
  /(?<=' \()\d+(?=\) panicked)|(?<=^==)\d+(?===)/g,
];

/** Replaces what differs between two runs of the same code in a line of output, such as times, ports and temporary paths. */
export function stableLine(line: string): string {
  return VOLATILE.reduce((text, pattern) => text.replaceAll(pattern, '_'), line).replaceAll(/\s+/g, ' ');
}
