/**
 * `node:crypto`. Hashes and ciphers are real, and random bytes, key pairs and ECDSA signatures come from the seed. RSA-PSS and RSA
 * encryption work, but their bytes differ from run to run.
 */
import crypto, { type KeyExportOptions, type KeyObject } from 'node:crypto';
import { promisify } from 'node:util';
import type { Factory, Runtime } from '../process.ts';
import { copyModule, refusingFunction } from '../replace.ts';
import { digestOf, generatePrivateKey, type KeyOptions, type RandomBytes, signWithEcdsa } from './key-pairs.ts';
import { createRandomFunctions } from './random.ts';
import { withCallback } from './thread-pool.ts';
import { createSubtle, keyAdvice } from './web-crypto.ts';

type Encoding = KeyExportOptions | undefined;

const keyGenerators = [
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
    argon2: withCallback(owner, crypto.argon2Sync),
    hkdf: withCallback(owner, crypto.hkdfSync),
    checkPrime: withCallback(owner, crypto.checkPrimeSync),
    ...keyPairFunctions(owner, bytesOf),
    ...signingFunctions(owner, bytesOf),
    verify: withCallback(owner, crypto.verify),
    diffieHellman: withCallback(owner, crypto.diffieHellman),
  };
  for (const name of keyGenerators) replacements[name] = refusingFunction(owner, `crypto.${name}`, keyAdvice);
  return copyModule(crypto, replacements);
};

function keyPairFunctions(owner: Runtime, random: RandomBytes): object {
  const generate = (type: string, options: KeyOptions): KeyObject =>
    generatePrivateKey(type, options, random) ??
    owner.refuse(`a new key pair of the type ${options.namedCurve ?? type}`, keyAdvice);
  function generateKeyPairSync(type: string, options: KeyOptions & Record<`${string}KeyEncoding`, Encoding> = {}) {
    const key = generate(type, options);
    const encoded = (each: KeyObject, encoding: Encoding): unknown => (encoding ? each.export(encoding) : each);
    return {
      publicKey: encoded(crypto.createPublicKey(key), options.publicKeyEncoding),
      privateKey: encoded(key, options.privateKeyEncoding),
    };
  }
  const whole = withCallback(owner, generateKeyPairSync);
  return {
    generateKeyPairSync,
    generateKeyPair: Object.assign(withCallback(owner, generateKeyPairSync, Object.values), {
      [promisify.custom]: promisify(whole),
    }),
    createECDH(namedCurve: string) {
      const keys = crypto.createECDH(namedCurve);
      const generateKeys = (...format: []): Buffer => {
        keys.setPrivateKey(generate('ec', { namedCurve }).export({ format: 'jwk' }).d as string, 'base64url');
        return keys.getPublicKey(...format);
      };
      return Object.assign(keys, { generateKeys });
    },
  };
}

function signingFunctions(owner: Runtime, random: RandomBytes): object {
  /** `real` is made first, so that it checks the arguments. */
  function repeatable(real: Buffer, given: unknown, digest: () => Buffer): Buffer {
    const { key = given, dsaEncoding } = Object(given) as { key?: unknown; dsaEncoding?: string };
    const parsed =
      key instanceof crypto.KeyObject
        ? key
        : Object.prototype.toString.call(key) === '[object CryptoKey]'
          ? crypto.KeyObject.from(key as crypto.webcrypto.CryptoKey)
          : crypto.createPrivateKey(given as string);
    return (parsed.asymmetricKeyType === 'ec' && signWithEcdsa(parsed, digest(), dsaEncoding, random)) || real;
  }
  function createSign(algorithm: string, options?: object): crypto.Sign {
    const signer = crypto.createSign(algorithm, options);
    const hash = crypto.createHash(algorithm);
    const [update, sign] = [signer.update.bind(signer), signer.sign.bind(signer)];
    // Writing to it as a stream calls `update` too.
    return Object.assign(signer, {
      update(data: string, encoding: BufferEncoding) {
        hash.update(data, encoding);
        return update(data, encoding);
      },
      sign(key: string, encoding?: BufferEncoding | 'buffer') {
        const signature = repeatable(sign(key), key, () => hash.digest());
        return encoding && encoding !== 'buffer' ? signature.toString(encoding) : signature;
      },
    });
  }
  const sign = (algorithm: string | null, data: Buffer, key: string): Buffer =>
    repeatable(crypto.sign(algorithm, data, key), key, () => digestOf(algorithm, data));
  return { createSign, sign: withCallback(owner, sign) };
}
