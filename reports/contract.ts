/** What the reporters say about a pattern that a service has from `implements`. */
import type { Finding, TestResult } from '../harness/core/model/finding.ts';
import type { History } from '../harness/core/model/types.ts';
import type { Anomaly } from '../harness/core/model/verdict.ts';
import { decisiveTest, firstAnomaly, testSentence } from './model.ts';
import { outcomeGlyphs } from './status.ts';
import { plural, requestText, resultText, timestampText, visible } from './text.ts';

/** One line for each scenario, including those that were skipped. Empty for any other pattern. */
export function scenarioLines({ pattern: { contract }, tests }: Finding): readonly string[] {
  if (contract === undefined) return [];
  return [
    ...tests.map((result) => `${outcomeGlyphs[result.outcome]} ${result.test.name}: ${testSentence(result)}`),
    ...contract.skipped.map(({ name, because }) => `${outcomeGlyphs.SKIPPED} ${name}: skipped, ${because}.`),
  ];
}

/** For a violation: whether it is a symptom of the pattern, and if so the advice for that pattern. */
export function symptomLines(finding: Finding): readonly string[] {
  const { contract, title, card } = finding.pattern;
  const result = violationOf(finding);
  if (contract === undefined || result === undefined) return [];
  const situation = `Scenario \`${result.test.name}\`: ${result.test.about}`;
  if (contract.symptoms.length === 0) return [situation];
  const symptom = finding.tests
    .flatMap(({ shown }) => shown?.anomalies ?? [])
    .find((name) => contract.symptoms.includes(name));
  if (symptom === undefined) return [situation, `This is no usual symptom of “${title}”. The cause is not known.`];
  return [
    situation,
    `\`${symptom}\` is a symptom of “${title}”. The cause is not known.`,
    ...(card?.prevention === undefined
      ? []
      : [`Usual prevention of that pattern, which may not fit this cause: ${card.prevention}`]),
  ];
}

/** The operations that show a violation and the steps that lead to it, for reporters without a timeline. */
export function proofLines(finding: Finding): readonly string[] {
  const result = finding.pattern.contract && violationOf(finding);
  const history = result?.shown?.history;
  const anomaly = result && firstAnomaly(result.shown, result);
  if (anomaly === undefined) return [];
  const operations = history === undefined ? [] : operationLines(anomaly, history);
  return [...operations, ...(anomaly.reproduction ?? []).map(visible)];
}

function violationOf(finding: Finding): TestResult | undefined {
  const result = decisiveTest(finding);
  return result?.failure === 'violation' ? result : undefined;
}

const maxOperations = 6;

function operationLines(anomaly: Anomaly, { operations }: History): readonly string[] {
  const proof = operations.filter(({ index }) => anomaly.operations.includes(index));
  const lines = proof.slice(-maxOperations).map((operation) => {
    const { index, node, calledAt, returnedAt } = operation;
    const time = `${timestampText(calledAt)} to ${returnedAt === undefined ? 'the end' : timestampText(returnedAt)}`;
    return visible(`  #${index}  ${time}  ${node}  ${requestText(operation)} ${resultText(operation)}`);
  });
  return proof.length > lines.length
    ? [`  … ${plural(proof.length - lines.length, 'earlier operation')}`, ...lines]
    : lines;
}
