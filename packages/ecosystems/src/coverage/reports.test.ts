import { expect, test } from 'vitest';
import { isCoverageReport, readCoverageReports } from './reports.ts';

const PATH = 'api/src/shop/Cart.java';
const lcov = (name: string) =>
  `TN:\r\nSF:${name}\r\nDA:1,3\r\nDA:2,0\r\nDA:3,0\r\nDA:4,0\r\nend_of_record\r\n`;

function read(texts: string[], ...others: string[]) {
  const sources = new Map([[PATH, 'one();\ntwo();\n} else {\n// A comment.\n']]);
  return readCoverageReports(texts.filter(isCoverageReport), {
    checkout: '/c',
    sources,
    tracked: [PATH, ...others],
  }).get(PATH);
}

test.each([
  lcov(`/c/${PATH}`),
  lcov('../src/shop/Cart.java'),
  `<?xml version="1.0"?><!-- made --><coverage><sources><source>/c/api/src</source></sources><packages><class filename="shop/Cart.java"><lines><line number="1" hits="2"/><line number="2" hits="0"/></lines></class></packages></coverage>`,
  `<!DOCTYPE report PUBLIC "-//JACOCO//DTD Report 1.1//EN" "report.dtd"><report name="a"><package name="shop"><sourcefile name="Cart.java"><line nr="1" mi="1" ci="2"/><line nr="2" mi="3" ci="0"/></sourcefile></package></report>`,
])('report %# gives only the lines with code', (text) => {
  expect(read([text])).toEqual({ run: [1], missed: [2] });
});

test('a line has run when any report says so', () => {
  expect(read([lcov(PATH), lcov(PATH).replace('2,0', '2,1')])).toEqual({ run: [1, 2], missed: [] });
});

test('an ambiguous name, a copy and half a record say nothing', () => {
  expect(read([lcov('shop/Cart.java')], 'web/shop/Cart.java')).toBeUndefined();
  expect(read([lcov(`/c/vendor/${PATH}`), `SF:${PATH}\nDA:1,0\n`])).toBeUndefined();
});
