// A CA, a listener's certificate and a sender's, for an MLLP feed on this machine.

import { execFileSync } from "node:child_process";
import { mkdirSync } from "node:fs";

/**
 * Writes `ca`, `listener`, `sender` and the self-signed `stranger`, each as `.pem` and `.key`.
 * @param {string} directory
 * @returns {string[]} The options of `carecord sync` that use them.
 */
export function certificates(directory) {
  mkdirSync(directory, { recursive: true });
  /** @param {string} name @param {string[]} extensions @param {string[]} issuer */
  const make = (name, extensions, issuer = []) => {
    const key = ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-noenc", "-keyout", `${name}.key`];
    const added = extensions.flatMap((extension) => ["-addext", extension]);
    const request = ["req", "-x509", "-days", "2", "-subj", `/CN=${name}`, "-out", `${name}.pem`];
    execFileSync("openssl", [...request, ...key, ...added, ...issuer], { cwd: directory, stdio: "pipe" });
  };
  const leaf = ["basicConstraints=critical,CA:FALSE", "subjectAltName=IP:127.0.0.1"];
  make("ca", ["keyUsage=critical,keyCertSign"]);
  make("stranger", leaf);
  for (const name of ["listener", "sender"]) make(name, leaf, ["-CA", "ca.pem", "-CAkey", "ca.key"]);
  const files = { "--tls-cert": "listener.pem", "--tls-key": "listener.key", "--client-ca": "ca.pem" };
  return Object.entries(files).flatMap(([option, file]) => [option, `${directory}/${file}`]);
}
