import { createPublicKey, verify } from 'node:crypto';
import { expect, it } from 'vitest';
import { runProject } from '../testing/project.ts';

/** Each prints a public key and a signature of the text `x`. */
const signers = {
  sign: (type, options, hash) => `
    const { publicKey, privateKey } = crypto.generateKeyPairSync('${type}', ${JSON.stringify(options)});
    show(publicKey, crypto.sign(${JSON.stringify(hash)}, Buffer.from('x'), privateKey));`,
  createSign: (type, options, hash) => `
    const privateKeyEncoding = { type: 'pkcs8', format: 'pem' };
    const { publicKey, privateKey } = await promisify(crypto.generateKeyPair)('${type}', { ...${JSON.stringify(options)}, privateKeyEncoding });
    show(publicKey, crypto.createSign('${hash}').update('78', 'hex').sign(privateKey));`,
  subtle: (_, { namedCurve }, hash) => `
    const { publicKey, privateKey } = await crypto.subtle.generateKey({ name: 'ECDSA', namedCurve: '${namedCurve}' }, false, ['sign', 'verify']);
    const signature = await crypto.subtle.sign({ name: 'ECDSA', hash: '${hash}' }, privateKey, Buffer.from('x'));
    show(crypto.KeyObject.from(publicKey), Buffer.from(signature));`,
} satisfies Record<string, (type: string, options: Record<string, unknown>, hash: string | null) => string>;

it.each([
  ['sign', 'ec', { namedCurve: 'P-256' }, 'sha512'],
  ['sign', 'ec', { namedCurve: 'secp256k1' }, 'sha256'],
  ['sign', 'ec', { namedCurve: 'P-521' }, 'sha512'],
  ['sign', 'ed25519', {}, null],
  ['sign', 'ed448', {}, null],
  ['createSign', 'rsa', { modulusLength: 1024 }, 'sha256'],
  ['createSign', 'ec', { namedCurve: 'P-384' }, 'RSA-SHA256'],
  ['subtle', 'ec', { namedCurve: 'P-256' }, 'SHA-256'],
] as const)(
  '%s with a new %s key %j repeats with the seed, and OpenSSL accepts it',
  async (signer, type, options, hash) => {
    const source = `import crypto from 'node:crypto'; import { promisify } from 'node:util';
    const show = (key, signature) => console.log(JSON.stringify([key.export({ format: 'jwk' }), signature.toString('hex')]));
    for (let round = 0; round < 4; round++) { ${signers[signer](type, options, hash)} }`;
    const { lines } = await runProject({ 'main.mjs': source });
    expect((await runProject({ 'main.mjs': source })).lines).toEqual(lines);
    expect(new Set(lines).size, lines.join()).toBe(4);
    for (const [jwk, signature] of lines.map((line) => JSON.parse(line))) {
      const key = createPublicKey({ key: jwk, format: 'jwk' });
      const dsaEncoding = signer === 'subtle' ? 'ieee-p1363' : 'der';
      expect(verify(hash, Buffer.from('x'), { key, dsaEncoding }, Buffer.from(signature, 'hex'))).toBe(true);
    }
  },
);
