/** Chooses what a pull request shows of one page: its changed regions, or its top. */
import { setImmediate as nextTurn } from 'node:timers/promises';
import { previews } from '@whoosh/contracts';
import { PNG } from 'pngjs';
import { cropRegions, cropTop } from './domain/crops.ts';
import { type Bitmap, findRegions } from './domain/regions.ts';
import { type TakenShot } from './domain/shots.ts';

const PIXELS_MAX = 8_000_000;
/** The offsets in the header of a PNG. */
const HEADER = { width: 16, height: 20, interlace: 28 };

export interface PageCrops {
  readonly difference?: previews.Page['difference'];
  readonly crops: readonly (Pick<previews.Crop, 'device' | 'width'> & {
    readonly before?: Uint8Array;
    readonly after: Uint8Array;
  })[];
}

/** The phone counts only when the desktop shows no difference. */
export async function cropScreenshots(
  before: readonly TakenShot[],
  after: readonly TakenShot[],
): Promise<PageCrops> {
  let top: PageCrops['crops'] = [];
  let equal = 0;
  for (const device of previews.DEVICES) {
    // Decoding blocks the process, which has heartbeats to send.
    const [old, now] = await Array.fromAsync([before, after], async (shots) =>
      decode(await nextTurn(shots.find((shot) => shot.device === device)?.png)),
    );
    if (now === undefined) continue;
    const regions = old?.width === now.width ? findRegions(old, now) : undefined;
    if (old && regions?.length) {
      const { pairs, isComplete } = cropRegions(old, now, regions);
      return {
        difference: isComplete ? 'shown' : 'partly_shown',
        crops: pairs.map((pair) => ({
          device,
          width: pair.after.width,
          before: encode(pair.before),
          after: encode(pair.after),
        })),
      };
    }
    if (regions) equal += 1;
    if (top.length === 0) top = [{ device, width: now.width, after: encode(cropTop(now)) }];
  }
  return { crops: top, ...(equal === previews.DEVICES.length && { difference: 'none' }) };
}

/** The application can replace the file. The decoder would unpack an interlaced one without a limit. */
function decode(png: Uint8Array | undefined): Bitmap | undefined {
  if (png === undefined) return undefined;
  const file = Buffer.from(png);
  try {
    const pixels = file.readUInt32BE(HEADER.width) * file.readUInt32BE(HEADER.height);
    const hasOneHeader = !file.includes('\0\0\0\rIHDR', HEADER.width);
    if (pixels === 0 || pixels > PIXELS_MAX || file[HEADER.interlace] !== 0 || !hasOneHeader)
      return undefined;
    const { width, height, data } = PNG.sync.read(file);
    return { width, height, data: new Uint8Array(data) };
  } catch {
    return undefined;
  }
}

function encode({ width, height, data }: Bitmap): Uint8Array {
  return PNG.sync.write({ width, height, data: Buffer.from(data) });
}
