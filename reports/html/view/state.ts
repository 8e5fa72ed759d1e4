/** The view state of a finding's page. The static markup and the app start from the same state, which hydration requires. */

import type { Anomaly } from '#harness/core/model/verdict';
import type { StabilityMap } from '#targets/catalogue/stability/model';
import type { Breakdown } from '../../breakdown.ts';
import type { FindingPage, FlawPage } from '../../finding-page.ts';
import type { RunPage } from '../../run-page.ts';
import { outcomeOf } from '../../status.ts';
import type { Shown } from '../../text.ts';

export interface ViewState {
  /** Index of the expanded flaw. */
  readonly flaw: number;
  readonly variant: Shown;
  readonly axis: 'order' | 'time';
  /** Show the full history instead of the excerpt. */
  readonly full: boolean;
  /** Index of the selected operation, in the open flaw and variant. */
  readonly selected?: number | undefined;
  /** Show the trace of the whole run while no operation is selected. */
  readonly logs?: boolean;
  readonly help: boolean;
  /** True once the app has started. */
  readonly live: boolean;
  /** The width of timelines and charts, in pixels. */
  readonly width: number;
}

export interface Actions {
  set(patch: Partial<ViewState>): void;
  download(run: RunPage, page: FindingPage): void;
}

/** Components that only one side has. The first four never change, so the app keeps their markup. The others need JavaScript. */
export interface Slots {
  readonly Particulars?: (props: { page: FindingPage }) => unknown;
  readonly ComparisonSection?: (props: { anomaly: Anomaly; isHeadline: boolean }) => unknown;
  readonly FurtherEvidence?: (props: { state: ViewState; flaw: FlawPage; position: number }) => unknown;
  readonly Stability?: (props: { map: StabilityMap }) => unknown;
  readonly Plots?: (props: { run: RunPage; breakdown: Breakdown; width: number }) => unknown;
  readonly Timeline?: (props: {
    run: RunPage;
    width: number;
    selected: number | undefined;
    select: (index: number) => void;
  }) => unknown;
  readonly RawData?: (props: { run: RunPage; select: (index: number) => void }) => unknown;
}

export interface ViewProps {
  readonly page: FindingPage;
  readonly state: ViewState;
  readonly actions: Actions;
  readonly slots: Slots;
}

export const firstState = (page: FindingPage): ViewState => {
  const flaw = Math.max(
    0,
    page.flaws.findIndex(({ status }) => status === page.status),
  );
  return {
    flaw,
    variant: firstRun(page.flaws[flaw]),
    axis: 'order',
    full: false,
    help: false,
    live: false,
    width: 920,
  };
};

/** The run that the sentence is about. Only that of an expected failure is taken from the shrunk run. */
export const firstRun = (flaw: FlawPage | undefined): Shown =>
  flaw === undefined
    ? 'buggy'
    : flaw.shrunk !== undefined && outcomeOf(flaw.status) === 'PASS'
      ? 'shrunk'
      : flaw.primary;

/** The page of a violation opens with its picture, and has the particulars below that. */
export const opensWithPicture = ({ situation }: FindingPage): boolean => situation !== undefined;

export const noActions: Actions = { set: () => {}, download: () => {} };

/** Names a run in URLs and file names. A user's service has no variants, so its run is not called `fixed`. */
export const runSlug = (run: RunPage | undefined): string | undefined => (run?.name === 'run' ? 'run' : run?.variant);

/** The URL fragment of an operation, which is also the id of its table row. */
export const anchorOf = (flaw: FlawPage, variant: Shown, index: number): string =>
  `${flaw.name}/${runSlug(flaw[variant]) ?? variant}/op${index}`;

/** The URL fragment of an entry: its comparison if it has one, or else its line in the list of findings. */
export const entryAnchor = (name: string): string => `finding-${encodeURIComponent(name)}`;

/** The URL fragment of the picture of an anomaly that is not the main one of the section at `position`. */
export const pictureAnchor = (position: number, name: string): string =>
  `picture-${position}-${name.replace(/[^\w-]/g, '-')}`;
