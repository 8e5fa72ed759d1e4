import forge from 'node-forge';
import { expect, test } from 'vitest';
import { layerOf, textEntry } from '../../linux/image/layer.ts';
import { startDateFor } from './start-date.ts';

const keys = forge.pki.rsa.generateKeyPair(1024);

function validFrom(date: string) {
  const certificate = forge.pki.createCertificate();
  certificate.publicKey = keys.publicKey;
  certificate.validity = { notBefore: new Date(date), notAfter: new Date('2040-01-01') };
  certificate.sign(keys.privateKey);
  return textEntry(forge.pki.certificateToPem(certificate));
}

test('the clock starts when the youngest certificate is valid', () => {
  const folder = layerOf({
    '/ca.pem': validFrom('2026-03-01'),
    '/tls/a.crt': validFrom('2026-05-01'),
    '/key.pem': textEntry('a key'),
  });
  expect(startDateFor([folder])).toBe(Date.parse('2026-05-01T01:00:00.000Z'));
  expect(startDateFor([folder, layerOf({ '/': validFrom('2026-07-01') })])).toBe(
    Date.parse('2026-07-01T01:00:00.000Z'),
  );
});

test('older certificates leave the usual date', () => {
  expect(startDateFor([layerOf({ '/ca.pem': validFrom('2020-01-01') })])).toBeUndefined();
});
