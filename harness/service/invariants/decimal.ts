/** Exact decimal amounts, from numbers, BigInts and the numeric strings that database drivers return. */

/** An amount in units of 10^-30, so that sums and comparisons are those of BigInt. */
export type Decimal = bigint;

const places = 30;
const syntax = /^([-+]?)(?=\.?\d)(\d*)(?:\.(\d*))?(?:e([-+]?\d{1,3}))?$/i;

export const isAmount = (value: unknown): boolean =>
  ['number', 'bigint', 'string'].includes(typeof value) && syntax.test(String(value));

/** A number counts as the decimal that it prints as: 0.1 is exactly a tenth. */
export function decimalOf(amount: unknown): Decimal {
  const [, sign = '', whole = '', fraction = '', exponent = '0'] = syntax.exec(String(amount)) ?? [];
  const shift = BigInt(places + Number(exponent) - fraction.length);
  const digits = BigInt(`${sign}${whole}${fraction}`);
  return shift < 0n ? digits / 10n ** -shift : digits * 10n ** shift;
}

export const abs = (amount: Decimal): Decimal => (amount < 0n ? -amount : amount);

/** Whether it looks like the result of floating-point arithmetic, such as 0.30000000000000004. */
export function isRounded(amount: unknown): boolean {
  if (typeof amount === 'number' && Math.abs(amount) > Number.MAX_SAFE_INTEGER) return true;
  const [whole = '', fraction = ''] = formatDecimal(abs(decimalOf(amount)))
    .replaceAll(',', '')
    .split('.');
  const digits = `${whole}${fraction}`.replace(/^0+/, '').length;
  return (
    fraction.length > 8 || (fraction.length > (typeof amount === 'number' ? 2 : 4) && digits >= 14 && digits <= 17)
  );
}

export function formatDecimal(amount: Decimal): string {
  const digits = String(abs(amount)).padStart(places + 1, '0');
  const whole = digits.slice(0, -places).replace(/\B(?=(\d{3})+$)/g, ',');
  return `${amount < 0n ? '-' : ''}${whole}${`.${digits.slice(-places)}`.replace(/\.?0*$/, '')}`;
}
