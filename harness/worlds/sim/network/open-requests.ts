/** Tracks a process's unanswered client requests, so that their connections can be reset when it dies. */

export interface OpenRequest {
  /** The position in the process's list, or -1 if the request is not open. */
  index: number;
  reset(): void;
}

/** A set whose members store their own index. Faster than `Set`, which matters because every operation uses it. */
export interface OpenRequests {
  add(request: OpenRequest): void;
  /** Returns false if the request was not open. */
  delete(request: OpenRequest): boolean;
  /** Resets and removes all requests, and returns their number. */
  resetAll(): number;
}

export function createRequests(): OpenRequests {
  const open: OpenRequest[] = [];
  return {
    add(request) {
      request.index = open.length;
      open.push(request);
    },
    delete(request) {
      const { index } = request;
      if (index < 0) return false;
      const last = open.pop() as OpenRequest;
      if (last !== request) {
        open[index] = last;
        last.index = index;
      }
      request.index = -1;
      return true;
    },
    resetAll() {
      const count = open.length;
      for (const request of open.splice(0)) {
        request.index = -1;
        request.reset();
      }
      return count;
    },
  };
}
