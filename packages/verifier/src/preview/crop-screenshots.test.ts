import { PNG } from 'pngjs';
import { expect, test } from 'vitest';
import { cropScreenshots } from './crop-screenshots.ts';
import { type Bitmap, findRegions } from './domain/regions.ts';

/** A line of text: its left edge, top, width and grey. Each of its 12 rows has another pattern. */
type Line = readonly [number, number, number, number?];

function draw(lines: readonly Line[], width = 1280, height = 800): Bitmap {
  const data = new Uint8Array(4 * width * height).fill(255);
  for (const [left, top, length, grey = 0] of lines)
    for (let row = 0; row < 12; row += 1)
      for (let x = 0; x < length; x += 1)
        if (x === 0 || x === length - 1 || x % (row + 2) === 0)
          data.set([grey, grey, grey], 4 * ((top + row) * width + left + x));
  return { width, height, data };
}

const list = (lengths: readonly number[]) =>
  lengths.map((length, index): Line => [100, 100 + 50 * index, length]);
const span = (from: number, to: number) => ({ from, to });

function shots(desktop: Bitmap, phone = draw([], 390)) {
  return Object.entries({ desktop, phone }).map(([device, { data, ...size }]) => ({
    path: '/',
    device: device as 'desktop',
    status: 200,
    errors: [],
    blocked: [],
    png: PNG.sync.write(Object.assign(new PNG(size), { data: Buffer.from(data) }), { filterType: 0 }),
  }));
}

test('an inserted line is the only change, although all below it has moved', () => {
  const [region, ...others] = findRegions(draw(list([100, 200, 300])), draw(list([100, 150, 200, 300])));
  expect(others).toEqual([]);
  expect(region?.columns).toEqual(span(100, 250));
  expect(region?.before.from).toBe(region?.before.to);
  expect(region?.after.from).toBeLessThanOrEqual(150);
  expect(region?.after.to).toBeGreaterThanOrEqual(162);
  expect(region?.after.to).toBeLessThanOrEqual(200);
});

test('a slightly lighter word is found beside an unchanged one', () => {
  const regions = findRegions(
    draw([
      [100, 300, 50],
      [600, 300, 40, 51],
    ]),
    draw([
      [100, 300, 50],
      [600, 300, 40, 60],
    ]),
  );
  expect(regions).toEqual([{ before: span(300, 312), after: span(300, 312), columns: span(600, 640) }]);
});

test('a larger gap is a change, and equal pages have none', () => {
  const page = (top: number) =>
    draw([
      [100, 100, 50],
      [100, top, 80],
    ]);
  expect(findRegions(page(200), page(260))).toMatchObject([
    { before: span(112, 200), after: span(112, 260) },
  ]);
  expect(findRegions(page(200), page(200))).toEqual([]);
});

test('a line at the end of a short page is a region without the empty rest', () => {
  const [short, long] = [
    draw([[10, 20, 40]]),
    draw([
      [10, 20, 40],
      [10, 60, 90],
    ]),
  ];
  const [point, line] = [
    { from: 60, to: 60 },
    { from: 60, to: 72 },
  ];
  expect(findRegions(short, long)).toMatchObject([{ before: point, after: line }]);
  expect(findRegions(long, short)).toMatchObject([{ before: line, after: point }]);
});

test('a crop has the change at its natural size, with a frame around it', async () => {
  const { difference, crops } = await cropScreenshots(
    shots(draw([[1200, 700, 40]])),
    shots(draw([[1200, 700, 40, 120]])),
  );
  expect([difference, crops.length]).toEqual(['shown', 1]);
  const { width, height, data } = PNG.sync.read(Buffer.from(crops[0]!.after));
  expect([width, height]).toEqual([390, 180]);
  const pixel = (x: number, y: number) => [...data.subarray(4 * (y * width + x)).subarray(0, 3)];
  expect([pixel(310, 120), pixel(310, 113)]).toEqual([
    [120, 120, 120],
    [255, 102, 204],
  ]);
});

test('a third region is admitted, and the two largest are shown', async () => {
  const after = draw([
    [100, 20, 600],
    [100, 350, 20],
    [100, 700, 500],
  ]);
  const before = draw([
    [100, 20, 600, 99],
    [100, 350, 20, 99],
    [100, 700, 500, 99],
  ]);
  expect(await cropScreenshots(shots(before), shots(after))).toMatchObject({
    difference: 'partly_shown',
    crops: [{ width: 696 }, { width: 596 }],
  });
});

test('a change that only a phone shows is cropped there', async () => {
  const { crops } = await cropScreenshots(shots(draw([])), shots(draw([]), draw([[10, 10, 50]], 390)));
  expect(crops).toMatchObject([{ device: 'phone' }]);
});

test('what cannot be compared is not called equal, and shows its top', async () => {
  const page = shots(draw(list([100])));
  expect((await cropScreenshots(page, page)).difference).toBe('none');
  for (const before of [
    [],
    page.map((shot) => ({ ...shot, png: shot.png.subarray(0, 50) })),
    page.slice(0, 1),
  ]) {
    const { difference, crops } = await cropScreenshots(before, page);
    expect([difference, crops.length, crops[0]?.before]).toEqual([undefined, 1, undefined]);
  }
});
