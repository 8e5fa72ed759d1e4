/** The words for the result of a configuration's test, and its text for the terminal. */
import {
  type Adaptation,
  type ConfigurationReport,
  type Guarantee,
  type GuaranteeResult,
  placeText,
  type SettingResult,
  type StartResult,
} from '../harness/core/model/configuration-report.ts';
import { type Outcome, outcomeGlyphs } from './status.ts';
import { visible } from './text.ts';

export const guaranteeLabels: Readonly<Record<Guarantee, string>> = {
  'failover-loss': 'Writes lost on failover',
  'power-loss': 'Writes lost on power loss',
  'stale-reads': 'Stale reads',
  duplicates: 'Duplicated requests',
  recovery: 'Time to recover',
};

export const stateLabels: Readonly<Record<SettingResult['state'], string>> = {
  'in-effect': 'in effect',
  overridden: 'overridden',
  changed: 'changed by the server',
  ignored: 'ignored',
  unknown: 'cannot be asked',
  adapted: 'adapted',
};

const outcomes: Readonly<Record<GuaranteeResult['outcome'], readonly [Outcome | undefined, prefix: string]>> = {
  held: ['PASS', ''],
  violated: ['FAIL', ''],
  measured: [undefined, ''],
  inconclusive: ['INCONCLUSIVE', 'inconclusive: '],
  'not-applicable': ['SKIPPED', 'not applicable: '],
  'not-tested': ['SKIPPED', 'not tested: '],
};

/** Undefined for a figure without a limit. */
export const guaranteeOutcome = ({ outcome }: GuaranteeResult): Outcome | undefined => outcomes[outcome][0];

export function guaranteeGlyph(row: GuaranteeResult): string {
  const outcome = guaranteeOutcome(row);
  return outcome === undefined ? '·' : outcomeGlyphs[outcome];
}

export const guaranteeText = ({ outcome, result }: GuaranteeResult): string => `${outcomes[outcome][1]}${result}`;

/** `appendfsync everysec (redis.conf:12)`. */
export const currentSettings = ({ settings = [] }: GuaranteeResult): string =>
  settings.map((setting) => `${setting.name} ${setting.value} (${placeText(setting)})`).join(', ');

export function startText({ outcome, message, file, line }: StartResult): string {
  const place = file === undefined ? '' : ` at ${placeText({ file, line })}`;
  const answers = {
    serves: 'Yes',
    refused: `No, the server refuses the configuration${place}`,
    'never-serves': `It starts but never serves${place}`,
  };
  return `${answers[outcome]}: ${message}`;
}

/** A setting that is refused or ignored may be one of another version. */
export function versionText({ start: { server, otherImage, outcome }, settings }: ConfigurationReport): string {
  if (server === undefined) return '';
  const isInDoubt = outcome === 'refused' || settings.some(({ state }) => state === 'ignored');
  return `Tested on ${server}.${isInDoubt ? ` If you run another version, add --image ${otherImage}.` : ''}`;
}

export function changeText({ from, to }: Adaptation): string | undefined {
  if (from === undefined) return to === undefined ? undefined : `added ${oneLine(to)}`;
  return to === undefined ? `removed ${oneLine(from)}` : `${oneLine(from)} → ${oneLine(to)}`;
}

const oneLine = (text: string): string => text.replace(/\s+/g, ' ');

/** `12 in effect, 1 ignored`. */
export function settingCounts(settings: readonly SettingResult[]): string {
  const counts = Object.entries(stateLabels).map(([state, label]) => {
    const { length } = settings.filter((setting) => setting.state === state);
    return length === 0 ? '' : `${length} ${label}`;
  });
  return counts.filter(Boolean).join(', ') || 'No setting of yours was given';
}

export const configurationTitle = ({ target, files, topology }: ConfigurationReport): string =>
  `${target} with ${[...new Set(files.map(({ file }) => file))].join(', ') || 'its built-in configuration'}, as ${topology}`;

/** @param verbose also list the settings that need no attention */
export function configurationLines(report: ConfigurationReport, verbose: boolean): string[] {
  const { adaptations, start, settings, guarantees } = report;
  const listed = settings.filter(({ state }) => verbose || ['overridden', 'changed', 'ignored'].includes(state));
  const width = Math.max(0, ...[...adaptations, ...listed].map((place) => placeText(place).length));
  const adapted = adaptations.map((one) => {
    const change = changeText(one);
    return `  ${placeText(one).padEnd(width)}  ${change === undefined ? one.because : `${change}  (${one.because})`}`;
  });
  const states = listed.map(({ name, value, state, detail, ...place }) => {
    const why = detail === undefined ? '' : `: ${detail}`;
    return `  ${placeText(place).padEnd(width)}  ${oneLine(`${name} ${value}`)}  (${stateLabels[state]}${why})`;
  });
  const answers = [
    ['', 'Is each setting in effect?', `  ${settingCounts(settings)}`, ...states],
    ['', 'What does it guarantee under faults?', ...guarantees.flatMap(guaranteeLines)],
  ];
  return [
    ...['', configurationTitle(report)],
    ...(adapted.length === 0 ? [] : ['', 'What was adapted?', ...adapted]),
    ...['', 'Does it start?', `  ${startText(start)}`],
    ...(start.server === undefined ? [] : [`  ${versionText(report)}`]),
    ...(start.outcome === 'serves' ? answers.flat() : []),
  ].map(visible);
}

function guaranteeLines(row: GuaranteeResult): string[] {
  const { guarantee, outcome, when, advice } = row;
  const width = Math.max(...Object.values(guaranteeLabels).map(({ length }) => length));
  const now = currentSettings(row);
  const details = [
    when === undefined ? '' : `when ${when}`,
    now === '' ? '' : `with ${now}`,
    outcome === 'violated' || outcome === 'measured' ? (advice ?? '') : '',
  ];
  return [
    `  ${guaranteeGlyph(row)} ${guaranteeLabels[guarantee].padEnd(width)}  ${guaranteeText(row)}`,
    ...details.filter(Boolean).map((line) => `${' '.repeat(width + 6)}${line}`),
  ];
}
