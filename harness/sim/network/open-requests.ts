/** The requests of clients that a process has taken: whoever dies with them resets their connections. */

/** A client's request that this process has accepted and not answered. */
export interface OpenRequest {
  /** Where it stands among those of its process; below 0 where it is not open. */
  place: number;
  reset(): void;
}

/** A set in which each member knows its place: a request enters and leaves it at every operation. */
export interface OpenRequests {
  add(request: OpenRequest): void;
  /** False where it was not there. */
  delete(request: OpenRequest): boolean;
  /** Empties it; says how many there were. */
  resetAll(): number;
}

export function createRequests(): OpenRequests {
  const open: OpenRequest[] = [];
  return {
    add(request) {
      request.place = open.length;
      open.push(request);
    },
    delete(request) {
      const { place } = request;
      if (place < 0) return false;
      const last = open.pop() as OpenRequest;
      if (last !== request) {
        open[place] = last;
        last.place = place;
      }
      request.place = -1;
      return true;
    },
    resetAll() {
      const count = open.length;
      for (const request of open.splice(0)) {
        request.place = -1;
        request.reset();
      }
      return count;
    },
  };
}
