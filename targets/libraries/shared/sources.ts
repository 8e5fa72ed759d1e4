/** Cites the documentation of the tested release. The links name the version, so the passage behind them cannot change. */

/**
 * @param release the package and its version, such as `opossum 9.0.0`
 * @param anchor the section's anchor, such as `timeout`
 */
export const readmeOf = (release: string, anchor = 'readme'): string =>
  `${release}, https://www.npmjs.com/package/${release.replace(' ', '/v/')}#${anchor}`;

/** @param path a file of the published package, such as `lib/circuit.js` */
export const fileOf = (release: string, path: string): string =>
  `${release}, https://unpkg.com/${release.replace(' ', '@')}/${path}`;
