import { expect, test } from 'vitest';
import { MACHINE } from './machine.ts';

test.each([
  [
    '.npmrc',
    '\uFEFF@a:registry=https://m.example/\r\n//m.example/:_authToken=hunter2\r\n',
    '@a:registry=https://m.example/\n',
  ],
  [
    '.config/pip/pip.conf',
    '[global]\nindex-url = https://me:hunter2@m.example/s\nuser = true\n',
    '[global]\nindex-url = https://m.example/s\n',
  ],
  [
    '.config/pip/pip.conf',
    '[global]\nextra-index-url =\n  https://m.example/s\nproxy =\n  hunter2\n[download]\ncert = a\n',
    '[global]\nextra-index-url =\n  https://m.example/s\n[download]\ncert = a\n',
  ],
  [
    '.config/go/env',
    'GOPROXY=https://m.example\nGOAUTH=hunter2\nGOBIN=/usr/bin\n',
    'GOPROXY=https://m.example\n',
  ],
  [
    '.cargo/config.toml',
    '[build]\njobs = 1\n[source.crates-io]\nreplace-with = "m"\n[registries.m]\nindex = "sparse+https://m.example/"\ntoken = "hunter2"\n',
    '[source.crates-io]\nreplace-with = "m"\n[registries.m]\nindex = "sparse+https://m.example/"\n',
  ],
  [
    '.m2/settings.xml',
    '<settings><!-- <mirrors>old</mirrors> --><servers>hunter2</servers><mirrors><mirror/></mirrors></settings>',
    '<settings><mirrors><mirror/></mirrors></settings>\n',
  ],
])('a copy of %s has the mirrors and no credential', (path, text, kept) => {
  expect(MACHINE.settings.find((file) => file.path === path)?.keep(text)).toBe(kept);
});
