import { expect, test } from 'vitest';
import { readRulesFile, rulesFileNotices } from '../file/read-rules-file.ts';
import { localTime, nextRun } from './schedule.ts';

function runs(cron: string, from: string, count: number): string[] {
  const timing = { cron, time_zone: 'Europe/Berlin' };
  let at = Date.parse(from);
  return Array.from({ length: count }, () => localTime(timing, (at = nextRun(timing, at)!)));
}

test('a time that the clocks skip still has its run, and one that they repeat has one name', () => {
  expect(runs('30 2 * * *', '2027-03-27T12:00Z', 2)).toEqual(['2027-03-28 03:00', '2027-03-29 02:30']);
  expect(new Set(runs('30 2 * * *', '2027-10-30T12:00Z', 2))).toEqual(
    new Set(['2027-10-31 02:30', '2027-11-01 02:30']),
  );
});

test('the next run is in the future at each minute of the repeated hour', () => {
  for (const cron of ['*/20 * * * *', '30 2 * * *'])
    for (let at = Date.parse('2027-10-30T23:50Z'); at < Date.parse('2027-10-31T02:10Z'); at += 300_000)
      expect(nextRun({ cron, time_zone: 'Europe/Berlin' }, at)).toBeGreaterThan(at);
});

test.each([
  ['name: a, cron: "* * * * * *"', 'write minute, hour'],
  ['name: a, cron: "0 0 31 2 *"', 'no such day'],
  ['name: a, cron: "0 24 * * *"', 'the hour (field 2)'],
  ['name: a, cron: "6:30 * * * *"', 'the minute (field 1)'],
  ['name: a, cron: "0 6 * MON *"', 'the month (field 4)'],
  ['name: a, cron: "0 6 * * Monday"', 'the weekday (field 5)'],
  ['name: a, cron: "2030-01-01T00:00:00"', 'write minute, hour'],
  ['name: a, cron: "@weekly", time_zone: Berlin', 'Europe/Berlin'],
  ['name: red-branch, cron: "@weekly"', 'another source'],
  ['name: a, cron: "@daily", task: b}, {name: a, cron: "@weekly"', 'same name'],
])('%s is refused', (keys, advice) => {
  expect(readRulesFile(`upkeep: {schedules: [{${keys}, task: b}]}`)).toContain(advice);
});

test.each([
  ['* 6 * * MON', 'UTC', ['cron` in line 1: it runs every minute']],
  ['*/5 * * * *', 'UTC', ['12 times']],
  ['0 * * * MON', 'UTC', ['every hour']],
  ['0 6 * */3 *', 'UTC', ['every day']],
  ['0 6 1-7 * MON', 'UTC', ['either the day or the weekday']],
  ['0 6 ? * MON', 'UTC', []],
  ['@weekly', 'BST', ['time_zone` in line 1: `BST` counts as `Asia/Dhaka`']],
  ['@daily', 'Etc/GMT+2', ['UTC-2']],
  ['0 6 * * MON#1', 'Europe/London', []],
  ['0 * * * *', 'GMT', []],
])('%s in %s is valid, with the notices %j', (cron, zone, notices) => {
  const source = `upkeep: {schedules: [{name: a, cron: "${cron}", time_zone: ${zone}, task: b}]}`;
  expect(readRulesFile(source)).toMatchObject({ upkeep: { schedules: [{ cron }] } });
  expect(rulesFileNotices(source)).toEqual(notices.map((text): unknown => expect.stringContaining(text)));
});
