import { expect, test } from 'vitest';
import { formatTarget, parseAuthority, parseHttpUrl } from './target.ts';

test.for([
  ['registry.npmjs.org:443', 'registry.npmjs.org', 443],
  ['Registry.NPMjs.org:443', 'registry.npmjs.org', 443],
  ['registry.npmjs.org.:443', 'registry.npmjs.org', 443],
  ['xn--bcher-kva.example:8443', 'xn--bcher-kva.example', 8443],
  ['10.0.0.7:443', '10.0.0.7', 443],
  ['[2001:DB8::1]:443', '2001:db8::1', 443],
] as const)('reads %j', ([text, host, port]) => {
  expect(parseAuthority(text)).toEqual({ host, port });
});

test.for([
  ['no port', 'registry.npmjs.org'],
  ['port 0', 'registry.npmjs.org:0'],
  ['a port that is too large', 'registry.npmjs.org:65536'],
  ['a user name before the host', 'registry.npmjs.org:443@evil.example:443'],
  ['a user name', 'user@evil.example:443'],
  ['two dots at the end', 'registry.npmjs.org..:443'],
  ['an empty label', 'registry..org:443'],
  ['a dot at the beginning', '.npmjs.org:443'],
  ['a path', 'registry.npmjs.org/evil.example:443'],
  ['an escaped character', 'evil%2eexample:443'],
  ['another script', 'registry.npmjs。org:443'],
  ['a null byte', 'registry.npmjs.org\0.evil.example:443'],
  ['a line end', 'registry.npmjs.org:443\n'],
  ['IPv6 without brackets', '::1:443'],
  ['an IPv6 zone', '[fe80::1%eth0]:443'],
  ['a name that is too long', `${'a'.repeat(60)}.${`${'b'.repeat(60)}.`.repeat(4)}org:443`],
  ['nothing', ''],
])('rejects %s', ([, text]) => {
  expect(parseAuthority(text ?? '')).toBeUndefined();
});

test.for([
  ['http://deb.debian.org/debian/', 'deb.debian.org', 80, '/debian/'],
  ['http://deb.debian.org', 'deb.debian.org', 80, '/'],
  ['http://deb.debian.org?a=/b', 'deb.debian.org', 80, '/?a=/b'],
  ['HTTP://mirror.example:8080/x?y', 'mirror.example', 8080, '/x?y'],
  ['http://[2001:db8::1]/x', '2001:db8::1', 80, '/x'],
  ['http://[2001:db8::1]:81/x', '2001:db8::1', 81, '/x'],
] as const)('reads the address %s', ([text, host, port, path]) => {
  expect(parseHttpUrl(text)).toEqual({ host, port, path });
});

test.for([
  'https://deb.debian.org/',
  'ftp://deb.debian.org/',
  '/refused',
  'http://user:password@evil.example/',
  'http://deb.debian.org@evil.example/',
  'http://evil.example\\@deb.debian.org/',
  'http://deb.debian.org\\.evil.example/',
  'http:///deb.debian.org/',
  'http:deb.debian.org/',
  'http://deb.debian.org/ HTTP/1.1',
])('rejects the address %s', (text) => {
  expect(parseHttpUrl(text)).toBeUndefined();
});

test('a usual port is missing in the text of a target', () => {
  expect(formatTarget({ host: 'a.example', port: 80 }, [80])).toBe('a.example');
  expect(formatTarget({ host: 'a.example', port: 81 }, [80])).toBe('a.example:81');
  expect(formatTarget({ host: '2001:db8::1', port: 80 })).toBe('[2001:db8::1]:80');
});
