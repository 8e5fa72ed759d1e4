/**
 * `node:crypto` and Web Crypto. Hashes and ciphers are real. OpenSSL's own randomness cannot be seeded, so generating
 * key pairs is refused. Randomized signatures and RSA encryption work, but their bytes differ from run to run.
 */
import crypto, { type webcrypto } from 'node:crypto';
import type { Factory, Runtime } from '../process.ts';
import { copyModule, refusingFunction } from '../replace.ts';
import { createRandomFunctions, threadPoolDelay, withCallback } from './random.ts';

type Method = (...parameters: unknown[]) => Promise<unknown>;

const subtlePrototype = Object.getPrototypeOf(crypto.subtle) as Record<string, Method>;

/** Captured before `realm/client-imports.ts` makes them lead to the simulated ones. */
export const subtleMethods: ReadonlyMap<string, Method> = new Map(
  Object.getOwnPropertyNames(subtlePrototype)
    .filter((name) => name !== 'constructor')
    .map((name) => [name, subtlePrototype[name] as Method]),
);

const keyAdvice = 'Generate the key beforehand, and pass it in a file or an environment variable.';

const keyGenerators = [
  'generateKeyPair',
  'generateKeyPairSync',
  'generatePrime',
  'generatePrimeSync',
  'createDiffieHellman',
  'createDiffieHellmanGroup',
  'getDiffieHellman',
];

export const createCrypto: Factory<Runtime> = (owner) => {
  const { bytesOf, ...random } = createRandomFunctions(owner);
  const subtle = createSubtle(owner, bytesOf);
  const generateKeySync = (_: string, { length }: { length: number }) => crypto.createSecretKey(bytesOf(length >> 3));
  const replacements: Record<string, unknown> = {
    ...random,
    pseudoRandomBytes: random.randomBytes,
    prng: random.randomBytes,
    rng: random.randomBytes,
    subtle,
    webcrypto: { subtle, getRandomValues: random.getRandomValues, randomUUID: random.randomUUID },
    generateKeySync,
    generateKey: withCallback(owner, generateKeySync),
    pbkdf2: withCallback(owner, crypto.pbkdf2Sync),
    scrypt: withCallback(owner, crypto.scryptSync),
    hkdf: withCallback(owner, crypto.hkdfSync),
    checkPrime: withCallback(owner, crypto.checkPrimeSync),
    sign: withCallback(owner, crypto.sign),
    verify: withCallback(owner, crypto.verify),
    diffieHellman: withCallback(owner, crypto.diffieHellman),
    createECDH: (curve: string) =>
      Object.assign(crypto.createECDH(curve), {
        generateKeys: refusingFunction(owner, 'ECDH.generateKeys', keyAdvice),
      }),
  };
  // Added in Node.js 24.
  const argon2Sync = Reflect.get(crypto, 'argon2Sync') as (() => unknown) | undefined;
  if (argon2Sync !== undefined) replacements.argon2 = withCallback(owner, argon2Sync);
  for (const name of keyGenerators) replacements[name] = refusingFunction(owner, `crypto.${name}`, keyAdvice);
  return copyModule(crypto, replacements);
};

/** The real methods run in the thread pool. Simulated time waits for each result at a fixed point. */
function createSubtle(owner: Runtime, bytesOf: (size: number) => Buffer): object {
  const subtle: Record<string, Method> = {};
  for (const [name, real] of subtleMethods)
    subtle[name] = (...parameters) => adopt(owner, real.apply(crypto.subtle, parameters));
  subtle.generateKey = async (given, ...rest) => {
    const algorithm = given as Partial<webcrypto.HmacKeyGenParams>;
    const name = String(algorithm.name ?? given).toUpperCase();
    if (!/^(?:AES-|HMAC$)/.test(name)) owner.refuse(`crypto.subtle.generateKey for ${name}`, keyAdvice);
    const hash = typeof algorithm.hash === 'object' ? algorithm.hash.name : algorithm.hash;
    const bits = algorithm.length ?? (/384|512/.test(hash ?? '') ? 1024 : 512);
    return subtle.importKey?.('raw', bytesOf(bits >> 3), algorithm, ...rest);
  };
  return subtle;
}

function adopt(owner: Runtime, work: Promise<unknown>): Promise<unknown> {
  const handle = owner.createHandle('Request');
  handle.setActive(true);
  return new Promise((resolve, reject) => {
    owner.machine.waitFor(work, threadPoolDelay, (result) => {
      handle.setActive(false);
      if (result.status === 'fulfilled') resolve(result.value);
      else reject(result.reason);
    });
  });
}
