/** What the IDs of earlier releases stand for, on links whose protocol they could not decode. */
import { isOpaque } from '../../core/calls/effects.ts';
import type { Point } from './points.ts';

/** The point with this ID, or else those that have replaced it. Empty if there are none. */
export function pointsNamed(id: string, points: readonly Point[]): readonly Point[] {
  const found = points.find((point) => point.id === id);
  return found === undefined ? pointsOfExchange(id, points) : [found];
}

/**
 * An ID such as `pay/api/hold/mongo:exchange#2` counted the turns on a link, which include flow control and handshakes. Its
 * number cannot be mapped to one call, so it stands for that fault at every call on the link. A kill before one turn may be
 * a kill after a call, so both kills are included.
 */
function pointsOfExchange(id: string, points: readonly Point[]): readonly Point[] {
  const [, caller, fault = '', callee] = /^(.+)\/([\w-]+)\/([^/:]+):exchange(#\d+)?$/.exec(id) ?? [];
  const isKill = (name: string): boolean => name.startsWith('kill');
  return points.filter(
    (point) =>
      point.id.startsWith(`${caller}/${point.fault}/${callee}:`) &&
      !point.examples.some(isOpaque) &&
      (point.fault === fault || (isKill(fault) && isKill(point.fault) && !point.isRedundant)),
  );
}
