// picture_routes.ts - bends the arrows between the nodes of a ring, so that their labels cover as little as possible.
// Each arrow tries a few bends and places for its label. An earlier arrow never moves.
import { along, between, type Point } from "./picture";

export const NODE_RADIUS = 46;
const LABEL_HEIGHT = 44;
const GAP = 6;
/** How far an arrow's control point lies to its left, the preferred distance first. */
const BENDS = [70, 0, -70, 150, -150];
const PAIR_BENDS = [190];
/** Places along an arrow, from 0 to 1. */
const LABEL_PLACES = [0.5, 0.33, 0.62];
const TESTED_PLACES = [0.05, 0.2, 0.35, 0.5, 0.65, 0.8, 0.95];
/** The search takes quadratic time. Further arrows get no label. */
const LABELS_MAX = 60;

interface Curve {
  from: Point;
  via: Point;
  to: Point;
}

export interface Route extends Curve {
  label: Point;
  /** The label covers no node and no other label. */
  hasRoom: boolean;
}

interface Area {
  centre: Point;
  width: number;
  height: number;
}

function overlap(a: Area, b: Area): boolean {
  const isNearInX = Math.abs(a.centre[0] - b.centre[0]) < (a.width + b.width) / 2 + GAP;
  const isNearInY = Math.abs(a.centre[1] - b.centre[1]) < (a.height + b.height) / 2 + GAP;
  return isNearInX && isNearInY;
}

const overlaps = (areas: Area[], others: Area[]) =>
  areas.filter((area) => others.some((other) => overlap(area, other))).length;

/** Leads from the rim of one node to the rim of another. */
function curveOf(a: Point, b: Point, bend: number): Curve {
  const via = between(a, b, 0.5, bend);
  return { from: along(a, via, NODE_RADIUS + GAP), via, to: along(b, via, NODE_RADIUS + GAP) };
}

function pointOn({ from, via, to }: Curve, share: number): Point {
  return between(between(from, via, share), between(via, to, share), share);
}

export class Router {
  private readonly nodes: Area[];
  private readonly labels: Area[] = [];
  /** Points of the arrows so far. */
  private readonly dots: Area[] = [];
  private arrows = 0;

  constructor(nodes: Point[]) {
    this.nodes = nodes.map((centre) => ({ centre, width: 1.7 * NODE_RADIUS, height: 1.7 * NODE_RADIUS }));
  }

  add(from: Point, to: Point, labelWidth: number): Route {
    this.arrows++;
    if (this.arrows > LABELS_MAX) {
      return { ...curveOf(from, to, 0), label: from, hasRoom: false };
    }

    const bends = this.nodes.length === 2 ? PAIR_BENDS : BENDS;
    const candidates = bends.flatMap((bend) =>
      LABEL_PLACES.map((place) => this.candidate(from, to, bend, place, labelWidth)),
    );
    const best = candidates.reduce((a, b) => (b.cost < a.cost ? b : a));

    this.dots.push(...best.dots);
    if (best.route.hasRoom) this.labels.push(best.label);
    return best.route;
  }

  private candidate(from: Point, to: Point, bend: number, place: number, width: number) {
    const curve = curveOf(from, to, bend);
    const label = { centre: pointOn(curve, place), width, height: LABEL_HEIGHT };
    const dots = TESTED_PLACES.map((share) => ({ centre: pointOn(curve, share), width: GAP, height: GAP }));
    const hasRoom = overlaps([label], [...this.nodes, ...this.labels]) === 0;

    const ends = [from, to].map(String);
    const otherNodes = this.nodes.filter(({ centre }) => !ends.includes(String(centre)));
    let cost = overlaps(dots, this.dots) + 3 * overlaps(dots, this.labels) + 3 * overlaps(this.dots, [label]);
    cost += 20 * overlaps(dots, otherNodes);
    if (!hasRoom) cost += 20;
    return { route: { ...curve, label: label.centre, hasRoom }, label, dots, cost };
  }
}
