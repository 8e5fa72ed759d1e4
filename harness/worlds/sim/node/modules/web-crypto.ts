/** `crypto.subtle`. The real methods do the work, except those that would draw from OpenSSL's randomness. */
import crypto, { type webcrypto } from 'node:crypto';
import type { Runtime } from '../process.ts';
import { digestOf, generatePrivateKey, type RandomBytes, signWithEcdsa } from './key-pairs.ts';
import { adopt } from './thread-pool.ts';

type Method = (...parameters: unknown[]) => Promise<unknown>;
type Algorithm = Partial<webcrypto.HmacKeyGenParams & webcrypto.RsaKeyGenParams & webcrypto.EcKeyGenParams>;

const subtlePrototype = Object.getPrototypeOf(crypto.subtle) as Record<string, Method>;

/** Captured before `realm/client-imports.ts` makes them lead to the simulated ones. */
export const subtleMethods: ReadonlyMap<string, Method> = new Map(
  Object.getOwnPropertyNames(subtlePrototype)
    .filter((name) => name !== 'constructor')
    .map((name) => [name, subtlePrototype[name] as Method]),
);

export const keyAdvice = 'Generate the key beforehand, and pass it in a file or an environment variable.';

const publicUsages = ['verify', 'encrypt', 'wrapKey'];

const nameOf = (given: unknown): string => String((given as Algorithm | undefined)?.name ?? given).toUpperCase();

export function createSubtle(owner: Runtime, random: RandomBytes): object {
  const subtle: Record<string, Method> = {};
  for (const [name, real] of subtleMethods)
    subtle[name] = (...parameters) => adopt(owner, real.apply(crypto.subtle, parameters));
  const { importKey, sign } = subtle as Record<'importKey' | 'sign', Method>;

  subtle.generateKey = async (given, isExtractable, usages) => {
    const name = nameOf(given);
    const { hash, length, publicExponent = [1, 0, 1], ...options } = Object(given) as Algorithm;
    if (/^(?:AES-|HMAC$)/.test(name)) {
      const bits = length ?? (/384|512/.test(nameOf(hash)) ? 1024 : 512);
      return importKey('raw', random(bits >> 3), given, isExtractable, usages);
    }
    const type = /^(?:RSA|EC)/.exec(name)?.[0] ?? name;
    const exponent = [...publicExponent].reduce((sum, byte) => 256 * sum + byte, 0);
    const key =
      generatePrivateKey(type.toLowerCase(), { ...options, publicExponent: exponent }, random) ??
      owner.refuse(`crypto.subtle.generateKey for ${name}`, keyAdvice);
    const usagesOf = (isPublic: boolean): string[] =>
      (usages as string[]).filter((each) => publicUsages.includes(each) === isPublic);
    const publicBytes = crypto.createPublicKey(key).export({ format: 'der', type: 'spki' });
    return {
      publicKey: await importKey('spki', publicBytes, given, true, usagesOf(true)),
      privateKey: await importKey(
        'pkcs8',
        key.export({ format: 'der', type: 'pkcs8' }),
        given,
        isExtractable,
        usagesOf(false),
      ),
    };
  };

  subtle.sign = async (given, key, data) => {
    if (nameOf(given) !== 'ECDSA') return sign(given, key, data);
    const bytes = Buffer.from(
      ArrayBuffer.isView(data)
        ? new Uint8Array(data.buffer, data.byteOffset, data.byteLength)
        : new Uint8Array(data as ArrayBuffer),
    );
    // The real method checks the arguments.
    await sign(given, key, data);
    const digest = digestOf(nameOf((given as Algorithm).hash), bytes);
    const signature = signWithEcdsa(crypto.KeyObject.from(key as webcrypto.CryptoKey), digest, 'ieee-p1363', random);
    return Uint8Array.from(signature as Buffer).buffer;
  };
  return subtle;
}
