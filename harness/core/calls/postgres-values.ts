/** PostgreSQL's binary values as text. Drivers such as pgx, asyncpg and JDBC send and ask for them. */
import { type Bytes, bigEndian, bufferOf, cursorOf, hexOf, showBytes } from './bytes.ts';

const integer = (bytes: Bytes): bigint => BigInt.asIntN(8 * bytes.length, BigInt(`0x0${hexOf(bytes)}`));
const microsecondsPerDay = 86_400_000_000n;

/** By the OID of the type: its size in bytes, or 0 if that varies. */
const types: Readonly<Record<number, readonly [size: number, show: (bytes: Bytes) => string]>> = {
  16: [1, (bytes) => String(bytes !== '\0')],
  20: [8, (bytes) => String(integer(bytes))],
  21: [2, (bytes) => String(integer(bytes))],
  23: [4, (bytes) => String(integer(bytes))],
  26: [4, (bytes) => String(bigEndian(bytes, 0, 4))],
  700: [4, (bytes) => String(Number(bufferOf(bytes).readFloatBE().toPrecision(7)))],
  701: [8, (bytes) => String(bufferOf(bytes).readDoubleBE())],
  1082: [4, (bytes) => `'${dateOf(Number(integer(bytes)))}'`],
  1083: [8, (bytes) => `'${timeOf(integer(bytes))}'`],
  1114: [8, (bytes) => `'${timestampOf(integer(bytes), '')}'`],
  1184: [8, (bytes) => `'${timestampOf(integer(bytes), '+00')}'`],
  1186: [
    16,
    (bytes) =>
      `'${integer(bytes.slice(12))} mons ${integer(bytes.slice(8, 12))} days ${Number(integer(bytes.slice(0, 8))) / 1e6} secs'`,
  ],
  1700: [0, numericOf],
  2950: [16, (bytes) => `'${hexOf(bytes).replace(/(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-')}'`],
  3802: [0, (bytes) => showBytes(bytes.slice(1), "'")],
};
const arrayTypes = [
  199, 1000, 1001, 1005, 1007, 1009, 1015, 1016, 1021, 1022, 1028, 1115, 1182, 1185, 1231, 2951, 3807,
];

/** @param type Its OID, or 0 if that is unknown or the value is text. */
export function showValue(bytes: Bytes, type: number): string {
  if (arrayTypes.includes(type)) return listOf(bytes);
  const [size, show] = types[type] ?? [];
  return show !== undefined && (size === 0 || size === bytes.length) ? show(bytes) : showBytes(bytes, "'");
}

/** The elements of all dimensions, in order. */
function listOf(bytes: Bytes): string {
  const fields = cursorOf(bytes);
  const [dimensions, _hasNull, type] = [fields.number(4), fields.number(4), fields.number(4)];
  fields.bytes(8 * dimensions);
  const items: string[] = [];
  while (!fields.isAtEnd()) {
    const size = fields.number(4);
    items.push(size === 0xffffffff ? 'NULL' : showValue(fields.bytes(size), type));
  }
  return `ARRAY[${items.join(', ')}]`;
}

const specialNumbers: Readonly<Record<number, string>> = { 49152: 'NaN', 53248: 'Infinity', 61440: '-Infinity' };

/** Digits to the base 10,000, of which the first has the power `weight`. */
function numericOf(bytes: Bytes): string {
  const [weight, sign, scale] = [Number(integer(bytes.slice(2, 4))), bigEndian(bytes, 4, 2), bigEndian(bytes, 6, 2)];
  const digits = (first: number, count: number): string =>
    Array.from({ length: Math.min(count, 75) }, (_, index) =>
      first + index < 0 ? 0 : bigEndian(bytes, 8 + 2 * (first + index), 2),
    )
      .map((digit) => String(digit).padStart(4, '0'))
      .join('');
  const whole = digits(0, weight + 1).replace(/^0+/, '') || '0';
  const fraction = digits(weight + 1, Math.ceil(scale / 4)).slice(0, scale);
  return specialNumbers[sign] ?? `${sign === 0 ? '' : '-'}${whole}${fraction && `.${fraction}`}`;
}

const pad = (value: number | bigint, length = 2): string => String(value).padStart(length, '0');

/** Days since 2000-01-01, by Howard Hinnant's `civil_from_days`. This folder may not use `Date`. */
function dateOf(days: number): string {
  if (Math.abs(days) >= 2 ** 31 - 1) return days > 0 ? 'infinity' : '-infinity';
  const sinceMarch = days - 60;
  const era = Math.floor(sinceMarch / 146_097);
  const day = sinceMarch - era * 146_097;
  const year = Math.floor((day - Math.floor(day / 1460) + Math.floor(day / 36_524) - Math.floor(day / 146_096)) / 365);
  const dayOfYear = day - (365 * year + Math.floor(year / 4) - Math.floor(year / 100));
  const month = Math.floor((5 * dayOfYear + 2) / 153);
  const dayOfMonth = dayOfYear - Math.floor((153 * month + 2) / 5) + 1;
  return `${pad(2000 + 400 * era + year + Number(month >= 10), 4)}-${pad(((month + 2) % 12) + 1)}-${pad(dayOfMonth)}`;
}

function timeOf(microseconds: bigint): string {
  const seconds = microseconds / 1_000_000n;
  const fraction = `.${pad(microseconds % 1_000_000n, 6)}`.replace(/\.?0*$/, '');
  return `${pad(seconds / 3600n)}:${pad((seconds / 60n) % 60n)}:${pad(seconds % 60n)}${fraction}`;
}

function timestampOf(microseconds: bigint, zone: string): string {
  if (Math.abs(Number(microseconds)) >= 2 ** 63) return dateOf(Number(microseconds));
  const time = ((microseconds % microsecondsPerDay) + microsecondsPerDay) % microsecondsPerDay;
  return `${dateOf(Number((microseconds - time) / microsecondsPerDay))} ${timeOf(time)}${zone}`;
}
