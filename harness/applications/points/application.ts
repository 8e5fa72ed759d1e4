import type { Application } from '../../service/actions/workload.ts';
import type { Suite } from '../record/command/suite.ts';

/** An application whose points are tested. */
export interface TestedApplication extends Application {
  /** Sends the requests, in place of `actions`. */
  readonly suite?: Suite;
}
