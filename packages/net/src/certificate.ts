// @peculiar/x509 needs this.
import { wallNow } from "./clock.ts";
import "reflect-metadata";
import { X509CertificateGenerator } from "@peculiar/x509";

const VALID_MS = 20 * 365 * 86_400_000;

/** Returns a private key and its self-signed certificate, both in the PEM format. */
export async function newCertificate(): Promise<{ readonly key: string; readonly cert: string }> {
  const algorithm = { name: "ECDSA", namedCurve: "P-256", hash: "SHA-256" };
  const keys = await crypto.subtle.generateKey(algorithm, true, ["sign", "verify"]);
  const now = wallNow();
  const certificate = await X509CertificateGenerator.createSelfSigned({
    name: "CN=bft",
    // The certificate is valid in the past too, because the peer's clock can be behind.
    notBefore: new Date(now - VALID_MS),
    notAfter: new Date(now + VALID_MS),
    signingAlgorithm: algorithm,
    keys,
  });
  const key = Buffer.from(await crypto.subtle.exportKey("pkcs8", keys.privateKey)).toString("base64");
  return { key: `-----BEGIN PRIVATE KEY-----\n${key}\n-----END PRIVATE KEY-----\n`, cert: certificate.toString("pem") };
}
