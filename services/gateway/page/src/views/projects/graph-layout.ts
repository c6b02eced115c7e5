/** Places the steps of a project, so that each comes after those that it depends on, and nobody has to scroll sideways. */
import { Graph, layout } from '@dagrejs/dagre';

interface Dependent {
  readonly step: number;
  readonly depends_on: readonly number[];
}

interface Point {
  readonly x: number;
  readonly y: number;
}

export interface Box extends Point {
  readonly width: number;
  readonly height: number;
}

export interface Edge {
  readonly from: number;
  readonly to: number;
  /** For an SVG path. */
  readonly path: string;
}

export interface Layout {
  readonly width: number;
  readonly height: number;
  /** By step, in the order of reading. */
  readonly boxes: ReadonlyMap<number, Box>;
  readonly edges: readonly Edge[];
}

const NODE = { widthMin: 132, widthMax: 232, height: 68 } as const;
const MARGIN = 4;
/** A larger graph takes too long to lay out in layers. */
const LAYERED_EDGES_MAX = 300;

/** Layers from left to right where they fit, else from top to bottom, else one column with arcs beside it. */
export function layOut(steps: readonly Dependent[], width: number): Layout {
  const known = new Set(steps.map(({ step }) => step));
  const links = steps.flatMap(({ step, depends_on: before }) =>
    [...new Set(before)]
      .filter((from) => known.has(from) && from !== step)
      .map((from) => ({ from, to: step })),
  );
  if (links.length <= LAYERED_EDGES_MAX) {
    for (const direction of ['LR', 'TB'] as const) {
      const layered = inLayers(steps, links, direction);
      const widened = Math.min(width / layered.width, NODE.widthMax / NODE.widthMin);
      if (widened >= 1) return stretch(layered, widened, direction);
    }
  }
  return inColumn(steps, links, width);
}

type Links = readonly Pick<Edge, 'from' | 'to'>[];
type Direction = 'LR' | 'TB';

function inLayers(steps: readonly Dependent[], links: Links, rankdir: Direction) {
  const graph = new Graph();
  const ranksep = rankdir === 'LR' ? 30 : 36;
  graph.setGraph({ rankdir, ranksep, nodesep: 14, edgesep: 6, marginx: MARGIN, marginy: MARGIN });
  for (const { step } of steps) graph.setNode(`s${step}`, { width: NODE.widthMin, height: NODE.height });
  for (const { from, to } of links) graph.setEdge(`s${from}`, `s${to}`, {});
  layout(graph);
  const { width, height } = graph.graph() as { width: number; height: number };
  const centreOf = (step: number) => graph.node(`s${step}`) as Point;
  const edges = links.map((link) => {
    const { points } = graph.edge(`s${link.from}`, `s${link.to}`) as { points: Point[] };
    // The points alternate between gaps and layers. A line keeps its place while it passes a layer.
    const passed = points.slice(1, -1).filter((_, index) => index % 2 === 1);
    return { ...link, stops: [centreOf(link.from), ...passed, centreOf(link.to)] };
  });
  return { width, height, edges, centres: steps.map(({ step }) => ({ ...centreOf(step), step })) };
}

function stretch(layered: ReturnType<typeof inLayers>, factor: number, direction: Direction): Layout {
  const [width, height] = [NODE.widthMin * factor, NODE.height];
  const isAcross = direction === 'LR';
  const [dx, dy] = isAcross ? [width / 2, 0] : [0, height / 2];
  const curve = (a: Point, b: Point): string => {
    const [x0, y0, x1, y1] = [a.x * factor + dx, a.y + dy, b.x * factor - dx, b.y - dy];
    const [x, y] = [(x0 + x1) / 2, (y0 + y1) / 2];
    return `${x0},${y0}C${isAcross ? `${x},${y0} ${x},${y1}` : `${x0},${y} ${x1},${y}`} ${x1},${y1}`;
  };
  const ordered = layered.centres.toSorted((a, b) =>
    isAcross ? a.x - b.x || a.y - b.y : a.y - b.y || a.x - b.x,
  );
  return {
    width: layered.width * factor,
    height: layered.height,
    boxes: new Map(
      ordered.map(({ step, x, y }) => [
        step,
        { x: x * factor - width / 2, y: y - height / 2, width, height },
      ]),
    ),
    edges: layered.edges.map(({ from, to, stops }) => ({
      from,
      to,
      path: `M${stops
        .slice(1)
        .map((stop, index) => curve(stops[index] ?? stop, stop))
        .join('L')}`,
    })),
  };
}

const ROW = { height: 52, gap: 8, railMax: 60, railGap: 6 } as const;

function inColumn(steps: readonly Dependent[], links: Links, width: number): Layout {
  const depths = depthsOf(steps, links);
  const order = steps
    .map(({ step }) => step)
    .toSorted((a, b) => (depths.get(a) ?? 0) - (depths.get(b) ?? 0) || a - b);
  const reach = ({ from, to }: Links[number]) =>
    Math.min(ROW.railMax, 8 + Math.abs(order.indexOf(to) - order.indexOf(from)) * ROW.railGap);
  const x = MARGIN + Math.max(0, ...links.map(reach));
  const top = (step: number) => MARGIN + order.indexOf(step) * (ROW.height + ROW.gap);
  return {
    width,
    height: 2 * MARGIN + order.length * (ROW.height + ROW.gap) - ROW.gap,
    boxes: new Map(
      order.map((step) => [step, { x, y: top(step), width: width - x - MARGIN, height: ROW.height }]),
    ),
    edges: links.map((link) => {
      const [y0, y1, left] = [
        top(link.from) + ROW.height * 0.7,
        top(link.to) + ROW.height * 0.3,
        x - reach(link),
      ];
      return { ...link, path: `M${x},${y0}H${left + 8}q-8,0 -8,8V${y1 - 8}q0,8 8,8H${x}` };
    }),
  };
}

/** The length of the longest chain before each step. The limit on the passes also ends a cycle. */
function depthsOf(steps: readonly Dependent[], links: Links): ReadonlyMap<number, number> {
  const depths = new Map<number, number>();
  for (let pass = 0; pass < steps.length; pass += 1)
    for (const { from, to } of links)
      depths.set(to, Math.max(depths.get(to) ?? 0, (depths.get(from) ?? 0) + 1));
  return depths;
}
