/**
 * Renders self-contained HTML pages: markup that is readable without JavaScript, the app, and its data.
 *
 * Text from the system under test is never concatenated into markup. The renderer escapes it, the data is base64, and the
 * content security policy allows only the page's own script and style.
 */

import { createHash } from 'node:crypto';
import { gzipSync } from 'node:zlib';
import { html } from 'htm/preact';
import type { VNode } from 'preact';
import { render } from 'preact-render-to-string';
import { defined } from '../../harness/core/util/defined.ts';
import type { Finding, SuiteResult } from '../../targets/catalogue/results.ts';
import type { EvaluatedClaim } from '../../targets/claims/model.ts';
import type { MutationResult } from '../../targets/mutate/results.ts';
import { CostSections } from '../costs/section.ts';
import { type FlawPage, findingPage } from '../finding-page.ts';
import { codeOf } from '../reached-code.ts';
import { abridged } from '../run-page.ts';
import { isSearchOfRounds, type SearchPage, searchPage } from '../search/page.ts';
import { promisesOf } from '../search/promises.ts';
import { statusGlyph, statusLabel } from '../status.ts';
import { tracedPage } from '../trace/page-trace.ts';
import { appName, assets } from './assets.ts';
import { pack } from './columnar.ts';
import { Chain } from './view/chain.ts';
import { ClaimsPage } from './view/claims-page.ts';
import { Foot, Head } from './view/frame.ts';
import { IndexPage } from './view/index-page.ts';
import { MutantsPage } from './view/mutants-page.ts';
import { Page } from './view/page.ts';
import { Particulars } from './view/particulars.ts';
import { ComparisonSection } from './view/proof/comparison.ts';
import { FurtherEvidence } from './view/proof/further-evidence.ts';
import { ReachedCode } from './view/reached-code.ts';
import { SearchView } from './view/search/page.ts';
import { Promises } from './view/search/promises.ts';
import { Stability } from './view/stability.ts';
import { firstState, noActions } from './view/state.ts';

/**
 * The report of one finding, as one HTML file.
 *
 * @param isAbridged leaves out most operations, and loads the script from `appName`. Without that file, the page is still readable.
 * @param folder the run's folder, from which traces are read
 */
export function renderFinding(finding: Finding, suite: SuiteResult, isAbridged = false, folder?: string): string {
  const costs = html`<${CostSections} finding=${finding} folder=${folder} />`;
  if (isSearchOfRounds(finding)) return renderSearch(searchPage(finding, suite, folder), costs);
  const whole = isAbridged ? findingPage(finding, suite) : tracedPage(finding, suite, folder);
  const page = isAbridged ? { ...whole, flaws: whole.flaws.map(abridgedFlaw) } : whole;
  const hasPassed = finding.outcome === 'PASS';
  const body = html`<main class="static"><${Head} page=${page} /><${Chain} finding=${finding} />
    ${hasPassed && html`<${Promises} promises=${promisesOf(finding)} />${costs}`}
    <div id="page"><${Page} page=${page} state=${firstState(page)} actions=${noActions} slots=${{ Particulars, ComparisonSection, FurtherEvidence, Stability }} /></div>
    ${!hasPassed && costs}<${ReachedCode} programs=${codeOf(finding)} /><${Foot} page=${page} /></main>` as VNode;
  return document({
    title: `${statusGlyph(page.status)} ${page.id} ${statusLabel(page.status)}`,
    kind: 'finding',
    body: render(body),
    data: gzipSync(pack(page), isAbridged ? { level: 3 } : {}).toString('base64'),
    sharesScript: isAbridged,
    hasTrace: page.flaws.some(({ buggy, fixed }) => (buggy?.trace ?? fixed?.trace) !== undefined),
  });
}

const renderSearch = (page: SearchPage, costs: unknown): string =>
  document({
    title: `${statusGlyph(page.status)} ${page.id} ${statusLabel(page.status)}`,
    kind: 'search',
    body: render(html`<${SearchView} page=${page} costs=${costs} />` as VNode),
    data: gzipSync(JSON.stringify(page.cases.map(({ trace }) => trace ?? null))).toString('base64'),
  });

const abridgedFlaw = ({ buggy, fixed, shrunk, ...flaw }: FlawPage): FlawPage => ({
  ...flaw,
  ...defined({
    buggy: buggy && abridged(buggy),
    fixed: fixed && abridged(fixed),
    shrunk: shrunk && abridged(shrunk),
  }),
});

/** The mutation report of a target. @param index the index page of the suite, if it is part of one */
export function renderMutants(result: MutationResult, index?: string): string {
  return document({
    title: `Mutants of ${result.target}`,
    kind: 'index',
    body: render(html`<div id="page"><${MutantsPage} result=${result} index=${index} /></div>` as VNode),
    data: '',
  });
}

/**
 * The index of all findings.
 *
 * @param previous the earlier status of each pattern, used to mark new failures
 * @param mutations mutation results to link to
 */
export function renderIndex(suite: SuiteResult, mutations: readonly MutationResult[] = []): string {
  return document({
    title: `pitchpole ${suite.id}`,
    kind: 'index',
    body: render(html`<div id="page"><${IndexPage} suite=${suite} mutations=${mutations} /></div>` as VNode),
    data: '',
  });
}

export const renderClaims = (claims: readonly EvaluatedClaim[], version: string): string =>
  document({
    title: 'Claims of “Mechanism Specifications”',
    kind: 'index',
    body: render(html`<div id="page"><${ClaimsPage} claims=${claims} version=${version} /></div>` as VNode),
    data: '',
  });

const hashOf = (text: string): string => `'sha256-${createHash('sha256').update(text).digest('base64')}'`;

export interface Parts {
  readonly title: string;
  readonly kind: 'finding' | 'search' | 'index' | 'runs';
  readonly body: string;
  readonly data: string;
  /** Loads the script from `appName` instead of inlining it. */
  readonly sharesScript?: boolean;
  readonly hasTrace?: boolean;
}

/** Builds the HTML file. Only the run list may make requests, and only to its own server. */
export function document(parts: Parts): string {
  const { runs, traced, search, ...plain } = assets();
  const { script: app, style } = parts.kind === 'search' ? search : parts.hasTrace ? traced : plain;
  const isServed = parts.kind === 'runs';
  const script = isServed ? runs : app;
  // Browsers do not check the hash of a script in a local file. Text in the body cannot contain the body's own hash.
  const nonce = parts.sharesScript ? createHash('sha256').update(parts.body).digest('hex') : undefined;
  const policy = [
    "default-src 'none'",
    ...(isServed ? ["connect-src 'self'"] : []),
    `script-src ${nonce === undefined ? hashOf(script) : `'nonce-${nonce}'`}`,
    `style-src ${hashOf(style)}`,
    "base-uri 'none'",
    `form-action ${isServed ? "'self'" : "'none'"}`,
    "require-trusted-types-for 'script'",
    "trusted-types 'none'",
  ].join('; ');
  const title = render(html`<title>${parts.title}</title>` as VNode);
  return `<!doctype html>
<html lang="en" data-page="${parts.kind}">
<head>
<meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" content="${policy}">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
${title}
<style>${style}</style>
</head>
<body>
${parts.body}
<template id="data">${parts.data}</template>
${nonce === undefined ? `<script>${script}</script>` : `<script nonce="${nonce}" src="./${appName}"></script>`}
</body>
</html>
`;
}
