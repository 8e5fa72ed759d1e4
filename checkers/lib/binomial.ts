/**
 * Exact tails of the binomial distribution, for tests of rates. Samples of twenty are common here, and in their tails the
 * normal approximation is off by orders of magnitude.
 */

/** Probability of at most `events` in `trials`, each of probability `rate`. */
export function atMostProbability(events: number, trials: number, rate: number): number {
  if (events >= trials) return 1;
  if (events < 0) return 0;
  if (rate <= 0) return 1;
  if (rate >= 1) return 0;
  // Sum the tail that lies away from the mode: its terms shrink, so none overflows.
  if (events > trials * rate) return 1 - tail(events + 1, trials, rate, 1);
  return tail(events, trials, rate, -1);
}

/** Probability of at least `events` in `trials`, each of probability `rate`. */
export function atLeastProbability(events: number, trials: number, rate: number): number {
  return atMostProbability(trials - events, trials, 1 - rate);
}

/** ln(n!), from the product for small n and from Stirling's series otherwise (absolute truncation error below 1e-14). */
function logFactorial(n: number): number {
  if (n < 40) {
    let product = 1;
    for (let factor = 2; factor <= n; factor++) product *= factor;
    return Math.log(product);
  }
  const correction = 1 / (12 * n) - 1 / (360 * n ** 3) + 1 / (1260 * n ** 5);
  return n * Math.log(n) - n + Math.log(2 * Math.PI * n) / 2 + correction;
}

/** Sum of the terms from `start` on, away from the mode. */
function tail(start: number, trials: number, rate: number, step: 1 | -1): number {
  let term = Math.exp(
    logFactorial(trials) -
      logFactorial(start) -
      logFactorial(trials - start) +
      start * Math.log(rate) +
      (trials - start) * Math.log1p(-rate),
  );
  const odds = rate / (1 - rate);
  let sum = 0;
  for (let k = start; k >= 0 && k <= trials; k += step) {
    sum += term;
    if (term < sum * 1e-17) break;
    term *= step === 1 ? ((trials - k) / (k + 1)) * odds : k / (trials - k + 1) / odds;
  }
  return Math.min(1, sum);
}
