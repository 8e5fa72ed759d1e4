const crypto = require('node:crypto');
const { promisify } = require('node:util');
const { run } = require('./cases.cjs');

const hex = (bytes) => Buffer.from(bytes).toString('hex');
const uuid = /^[\da-f]{8}-[\da-f]{4}-4[\da-f]{3}-[89ab][\da-f]{3}-[\da-f]{12}$/;
const pkcs8 = Buffer.from(`302e020100300506032b657004220420${'07'.repeat(32)}`, 'hex');
const privateKey = crypto.createPrivateKey({ key: pkcs8, format: 'der', type: 'pkcs8' });
const { subtle } = crypto;

// Only standard output is compared with the real Node.js, but the run's hash covers this too.
console.error(crypto.randomUUID(), crypto.randomBytes(8), crypto.randomInt(1e9), Math.random());

run({
  global: () => [globalThis.crypto === crypto.webcrypto, globalThis.crypto.subtle === subtle],
  hash: () => crypto.createHmac('sha256', 'key').update('text').digest('hex'),
  randomBytes: async () => [crypto.randomBytes(5).length, (await promisify(crypto.randomBytes)(3)).length],
  randomUUID: () => [uuid.test(crypto.randomUUID()), crypto.randomUUID() === globalThis.crypto.randomUUID()],
  randomInt: async () => [crypto.randomInt(1), crypto.randomInt(7, 8), await promisify(crypto.randomInt)(3, 4)],
  'empty range': () => crypto.randomInt(3, 3),
  'part of an array': () => [...crypto.randomFillSync(new Uint32Array(4), 1, 2)].map(Boolean),
  'part outside the array': () => crypto.randomFillSync(Buffer.alloc(2), 1, 2),
  randomFill: async () => (await promisify(crypto.randomFill)(new Uint32Array(1)))[0] > 0,
  getRandomValues: () => globalThis.crypto.getRandomValues(new BigUint64Array(1))[0] > 0n,
  pbkdf2: async () => hex(await promisify(crypto.pbkdf2)('password', 'salt', 10, 8, 'sha256')),
  scrypt: async () => hex(await promisify(crypto.scrypt)('password', 'salt', 8, { N: 16 })),
  hkdf: async () => hex(await promisify(crypto.hkdf)('sha256', 'key', 'salt', 'info', 8)),
  async sign() {
    const signature = await promisify(crypto.sign)(null, Buffer.from('text'), privateKey);
    return [hex(signature), await promisify(crypto.verify)(null, Buffer.from('text'), privateKey, signature)];
  },
  generateKey: async () => (await promisify(crypto.generateKey)('aes', { length: 128 })).symmetricKeySize,
  digest: async () => hex(await subtle.digest('SHA-256', Buffer.from('text'))),
  'unknown digest': () => subtle.digest('none', Buffer.from('text')),
  async 'subtle.generateKey'() {
    const key = await subtle.generateKey({ name: 'HMAC', hash: 'SHA-256' }, true, ['sign']);
    console.error(hex(await subtle.sign('HMAC', key, Buffer.from('text'))));
    return (await subtle.exportKey('raw', key)).byteLength;
  },
});
