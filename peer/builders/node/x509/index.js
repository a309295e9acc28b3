// Replaces both the module x509 and older releases of its fork @ampretia/x509.
const path = require("node:path");
const fork = require("@ampretia/x509");

/**
 * The original module returns dates, and the fork returns strings.
 * @param {string} pem
 * @returns {object}
 */
function parseCert(pem) {
  const parsed = fork.parseCert(pem);
  return { ...parsed, notBefore: new Date(parsed.notBefore), notAfter: new Date(parsed.notAfter) };
}

module.exports = path.basename(path.dirname(__dirname)) === "@ampretia" ? fork : { ...fork, parseCert };
