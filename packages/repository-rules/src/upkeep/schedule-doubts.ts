/** Valid schedules that probably run at other times than their author expects. */
import { CronPattern } from 'croner';
import { type Timing } from './schedule.ts';

export interface ScheduleDoubt {
  readonly key: keyof Timing;
  readonly message: string;
}

export function scheduleDoubts({ cron, time_zone: zone }: Timing): ScheduleDoubt[] {
  const at = (key: keyof Timing, messages: readonly (string | false)[]) =>
    messages.flatMap((message) => (message === false ? [] : [{ key, message }]));
  return [...at('cron', cronDoubts(cron)), ...at('time_zone', [zoneDoubt(zone)])];
}

function cronDoubts(cron: string): (string | false)[] {
  const [, hour, day = '*', month = '*', weekday = '*'] = cron.replaceAll('?', '*').trim().split(/\s+/);
  const perHour = new CronPattern(cron, undefined, { mode: '5-part' }).minute.filter(Boolean).length;
  const isSet = (field: string): boolean => field !== '*';
  return [
    perHour > 1 &&
      `it runs ${perHour === 60 ? 'every minute' : `${perHour} times`} in each of its hours, and each run can cost money. For one run, write one minute as the first field, such as \`0\``,
    perHour === 1 &&
      hour === '*' &&
      [day, month, weekday].some(isSet) &&
      'it runs every hour on each of its days, and each run can cost money. For one run, write one hour as the second field',
    isSet(month) &&
      !isSet(day) &&
      !isSet(weekday) &&
      'it runs every day in each of its months. For one run, write one day as the third field',
    // A `+` before the weekday requires both.
    isSet(day) &&
      isSet(weekday) &&
      !weekday.startsWith('+') &&
      'it runs when either the day or the weekday matches. Write `*` for one of them. The first Monday of a month is the weekday `MON#1`',
  ];
}

function zoneDoubt(timeZone: string): string | false {
  const cure = 'Write a place, such as `Europe/London`';
  const meant = new Intl.DateTimeFormat('en', { timeZone }).resolvedOptions().timeZone;
  const [, sign, hours] = /^Etc\/GMT([+-])(\d+)$/.exec(meant) ?? [];
  if (sign !== undefined)
    return `\`${timeZone}\` means UTC${sign === '+' ? '-' : '+'}${hours}, with the opposite sign. ${cure}`;
  return (
    /^[a-z]{2}t$/i.test(timeZone) && meant !== 'UTC' && `\`${timeZone}\` counts as \`${meant}\`. ${cure}`
  );
}
