/** What pitchpole and the program around a user's module tell each other. `GET` asks for `Loaded`, and `POST /<name>` calls a function. */
import type { Json } from '../../core/model/types.ts';

/** Not a usual port, because the module may import code that starts a server. */
export const modulePort = 7357;

/** The program's arguments are the module's path, and a list of these as JSON. */
export interface StubRouteOfHost {
  readonly host: string;
  /** Such as `GET /items/:id`. */
  readonly route: string;
}

export type Loaded = { readonly functions: readonly string[] } | { readonly error: string };

export interface ModuleRequest {
  readonly key: string;
  readonly input: Json;
  readonly cancelAfterMs?: number;
  /** Otherwise only a boolean is sent back, so a result that nothing checks stays out of the reports. */
  readonly needsResult: boolean;
}

/** A function that throws gets HTTP 500 instead, which the rules of every contract read as an error of the service. */
export interface ModuleAnswer {
  readonly result?: Json;
}
