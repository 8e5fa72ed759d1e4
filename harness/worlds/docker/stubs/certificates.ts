/** A certificate authority for one run, and the certificate of its stubs. The private keys never leave this process's memory. */
import { generateKeyPair } from 'node:crypto';
import { promisify } from 'node:util';
import forge from 'node-forge';

/** In PEM format. */
export interface Certificates {
  readonly authority: string;
  readonly cert: string;
  readonly key: string;
}

/** On either side of now, so that no clock fault makes a certificate invalid. */
const validityMs = 20 * 365 * 86_400_000;
const dnsName = 2;

export async function createCertificates(run: string, hosts: readonly string[]): Promise<Certificates> {
  const [authorityKey, key] = await Promise.all([createKey(), createKey()]);
  const issuer = [{ name: 'commonName', value: `pitchpole run ${run}` }];
  const issue = (serial: string, subject: typeof issuer, ownKey: string, extensions: readonly object[]) => {
    const certificate = forge.pki.createCertificate();
    const { n, e } = forge.pki.privateKeyFromPem(ownKey);
    certificate.publicKey = forge.pki.setRsaPublicKey(n, e);
    certificate.serialNumber = serial;
    certificate.validity.notBefore = new Date(Date.now() - validityMs);
    certificate.validity.notAfter = new Date(Date.now() + validityMs);
    certificate.setSubject(subject);
    certificate.setIssuer(issuer);
    certificate.setExtensions([{ name: 'subjectKeyIdentifier' }, ...extensions]);
    certificate.sign(forge.pki.privateKeyFromPem(authorityKey), forge.md.sha256.create());
    return certificate;
  };
  // Since Python 3.13, `ssl` insists on the key identifiers and the key usage.
  const authority = issue('01', issuer, authorityKey, [
    { name: 'basicConstraints', critical: true, cA: true },
    { name: 'keyUsage', critical: true, keyCertSign: true, cRLSign: true },
  ]);
  const cert = issue('02', [{ name: 'commonName', value: 'pitchpole stub' }], key, [
    { name: 'authorityKeyIdentifier', keyIdentifier: authority.generateSubjectKeyIdentifier().getBytes() },
    { name: 'keyUsage', critical: true, digitalSignature: true, keyEncipherment: true },
    { name: 'extKeyUsage', serverAuth: true },
    { name: 'subjectAltName', altNames: hosts.map((value) => ({ type: dnsName, value })) },
  ]);
  return { authority: forge.pki.certificateToPem(authority), cert: forge.pki.certificateToPem(cert), key };
}

async function createKey(): Promise<string> {
  const { privateKey } = await promisify(generateKeyPair)('rsa', { modulusLength: 2048 });
  return String(privateKey.export({ type: 'pkcs1', format: 'pem' }));
}
