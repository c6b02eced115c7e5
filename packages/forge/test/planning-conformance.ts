/** The contract of milestones, dependencies and edits of issues. */
import { expect, test } from 'vitest';
import { expectKind, issueOf, openShop, type World } from './conformance.ts';

export function testPlanning(openWorld: () => Promise<World>): void {
  test('an issue with an open dependency cannot be closed, and each change of a dependency can be repeated', async () => {
    await using world = await openWorld();
    const { id, bot, reader } = await openShop(world);
    const milestone = await bot.milestones.create({ title: 'Shop', description: 'All steps' });
    expect(milestone.url).toMatch(new RegExp(`/dev/shop/milestone/${milestone.id}$`));
    await expectKind(reader.milestones.create({ title: 'Other', description: '' }), 'forbidden');
    const { issues } = bot;
    for (const title of ['One', 'Two']) await issues.create({ ...issueOf(title), milestone: milestone.id });

    for (const blocker of [1, 1, 99]) await issues.addBlocker(2, blocker);
    expect(await issues.listBlockers(2)).toEqual([{ repositoryId: id, number: 1 }]);
    expect(await issues.getTimeline(2)).toMatchObject({ hasDependencies: true });
    await expectKind(issues.addBlocker(1, 2), 'server_error');
    expect(await issues.close(2)).toBe(false);
    for (const blocker of [1, 1, 99]) await issues.removeBlocker(2, blocker);
    expect(await issues.close(2)).toBe(true);

    await issues.update(2, { title: 'Second', ref: 'next', state: 'open' });
    expect(await issues.find(2)).toMatchObject({ title: 'Second', body: '', ref: 'next', state: 'open' });
    for (const each of [milestone.id, milestone.id, milestone.id + 1_000]) await bot.milestones.close(each);
    expect(await bot.milestones.list()).toEqual([{ ...milestone, state: 'closed' }]);
  });
}
