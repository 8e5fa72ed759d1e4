/** Key pairs and ECDSA signatures from the process's seeded bytes, because OpenSSL's own randomness cannot be seeded. */
import { checkPrimeSync, createECDH, createHash, createPrivateKey, type KeyObject, type webcrypto } from 'node:crypto';

type JsonWebKey = webcrypto.JsonWebKey;

export type RandomBytes = (size: number) => Buffer;

export interface KeyOptions {
  readonly namedCurve?: string;
  readonly modulusLength?: number;
  readonly publicExponent?: number;
}

interface Curve {
  /** OpenSSL's name. */
  readonly name: string;
  readonly jwkName: string;
  /** The bytes of a coordinate. */
  readonly size: number;
  readonly order: bigint;
}

/** From SEC 2, version 2.0. */
const curves: readonly Curve[] = [
  {
    name: 'prime256v1',
    jwkName: 'P-256',
    size: 32,
    order: 0xffffffff00000000ffffffffffffffffbce6faada7179e84f3b9cac2fc632551n,
  },
  { name: 'secp256k1', jwkName: 'secp256k1', size: 32, order: 2n ** 256n - 0x14551231950b75fc4402da1732fc9bebfn },
  {
    name: 'secp384r1',
    jwkName: 'P-384',
    size: 48,
    order: 2n ** 384n - 0x389cb27e0bc8d220a7e5f24db74f58851313e695333ad68dn,
  },
  {
    name: 'secp521r1',
    jwkName: 'P-521',
    size: 66,
    order: 2n ** 521n - 0x5ae79787c40d069948033feb708f65a2fc44a36477663b851449048e16ec79bf7n,
  },
];

/** Any bytes are a key. By type: what precedes them in PKCS #8 (RFC 8410), and their number. */
const rawKeys: Readonly<Record<string, readonly [prefix: string, size: number]>> = {
  x25519: ['302e020100300506032b656e04220420', 32],
  ed25519: ['302e020100300506032b657004220420', 32],
  x448: ['3046020100300506032b656f043a0438', 56],
  ed448: ['3047020100300506032b6571043b0439', 57],
};

const curveNamed = (given: string | undefined): Curve | undefined =>
  curves.find(({ name, jwkName }) => given === name || given === jwkName);

/** Undefined for a type or a curve that is not supported. */
export function generatePrivateKey(type: string, options: KeyOptions, random: RandomBytes): KeyObject | undefined {
  const [prefix, size = 0] = rawKeys[type] ?? [];
  if (prefix !== undefined) {
    return createPrivateKey({
      key: Buffer.concat([Buffer.from(prefix, 'hex'), random(size)]),
      format: 'der',
      type: 'pkcs8',
    });
  }
  const curve = type === 'ec' ? curveNamed(options.namedCurve) : undefined;
  const key = type === 'rsa' ? rsaKey(options, random) : curve && ecKey(curve, random);
  return key && createPrivateKey({ key, format: 'jwk' });
}

function ecKey(curve: Curve, random: RandomBytes): JsonWebKey {
  const { secret, x, y } = randomPoint(curve, random);
  const text = (value: bigint): string => bytesOf(value, curve.size).toString('base64url');
  return { kty: 'EC', crv: curve.jwkName, d: text(secret), x: text(x), y: text(y) };
}

function randomPoint({ name, size, order }: Curve, random: RandomBytes) {
  const secret = (numberOf(random(size + 8)) % (order - 1n)) + 1n;
  const keys = createECDH(name);
  keys.setPrivateKey(bytesOf(secret, size));
  const point = keys.getPublicKey();
  return { secret, x: numberOf(point.subarray(1, size + 1)), y: numberOf(point.subarray(size + 1)) };
}

function rsaKey({ modulusLength = 2048, publicExponent = 65_537 }: KeyOptions, random: RandomBytes): JsonWebKey {
  const e = BigInt(publicExponent);
  function prime(bits: number): bigint {
    // With the two highest bits set, the product has all of its bits.
    let candidate = BigInt.asUintN(bits, numberOf(random(Math.ceil(bits / 8)))) | (3n << BigInt(bits - 2)) | 1n;
    while (candidate % e === 1n || !checkPrimeSync(candidate)) candidate += 2n;
    return candidate;
  }
  const [p, q] = [prime(Math.ceil(modulusLength / 2)), prime(Math.floor(modulusLength / 2))];
  const d = inverse(e, (p - 1n) * (q - 1n));
  const numbers = { n: p * q, e, d, p, q, dp: d % (p - 1n), dq: d % (q - 1n), qi: inverse(q, p) };
  const texts = Object.entries(numbers).map(([name, value]) => [name, bytesOf(value).toString('base64url')]);
  return { kty: 'RSA', ...Object.fromEntries(texts) };
}

/** Undefined if the key is not on a supported curve. @param encoding as `dsaEncoding` of `crypto.sign` */
export function signWithEcdsa(
  key: KeyObject,
  digest: Buffer,
  encoding: string | undefined,
  random: RandomBytes,
): Buffer | undefined {
  const curve = curveNamed(key.asymmetricKeyDetails?.namedCurve);
  if (curve === undefined) return undefined;
  const { order, size } = curve;
  const d = numberOf(Buffer.from(key.export({ format: 'jwk' }).d as string, 'base64url'));
  const z = numberOf(digest) >> BigInt(Math.max(0, 8 * digest.length - order.toString(2).length));
  const { secret, x } = randomPoint(curve, random);
  const r = x % order;
  const s = (inverse(secret, order) * (z + r * d)) % order;
  if (encoding === 'ieee-p1363') return Buffer.concat([bytesOf(r, size), bytesOf(s, size)]);
  const integer = (value: bigint): Buffer => der(0x02, bytesOf(value, (value.toString(2).length >> 3) + 1));
  return der(0x30, Buffer.concat([integer(r), integer(s)]));
}

export const digestOf = (algorithm: string | null | undefined, data: NodeJS.ArrayBufferView | string): Buffer =>
  createHash(algorithm ?? 'sha256')
    .update(data)
    .digest();

const der = (tag: number, content: Buffer): Buffer =>
  Buffer.concat([Buffer.from([tag, ...(content.length < 0x80 ? [] : [0x81]), content.length]), content]);

const numberOf = (bytes: Buffer): bigint => BigInt(`0x${bytes.toString('hex')}`);

const bytesOf = (value: bigint, size = Math.ceil(value.toString(16).length / 2)): Buffer =>
  Buffer.from(value.toString(16).padStart(2 * size, '0'), 'hex');

/** By the extended Euclidean algorithm. */
function inverse(value: bigint, modulus: bigint): bigint {
  let [a, b, x, y] = [value % modulus, modulus, 1n, 0n];
  while (b !== 0n) [a, b, x, y] = [b, a % b, y, x - (a / b) * y];
  return ((x % modulus) + modulus) % modulus;
}
