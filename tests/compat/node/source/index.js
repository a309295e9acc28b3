// Source chaincode for the check `source-chaincode`. It runs on fabric-shim 1.4 and 2.5.
const { Contract } = require("fabric-contract-api");

/** @typedef {import("fabric-contract-api").Context} Context */

class Assets extends Contract {
  /** @param {Context} context @param {string} id @param {string} description */
  async Create({ stub, clientIdentity }, id, description) {
    const [owner, role] = [clientIdentity.getMSPID(), clientIdentity.getAttributeValue("carecord.role")];
    if (role !== "practitioner") throw new Error(`the role ${role} cannot create assets`);
    await stub.putState(id, Buffer.from(JSON.stringify({ id, description, owner })));
  }

  /** @param {Context} context @param {string} id */
  async Read({ stub }, id) {
    return JSON.parse((await stub.getState(id)).toString());
  }

  async Describe() {
    const { version } = require("./package.json");
    const shim = require("fabric-shim/package.json").version;
    return { pid: process.pid, mspId: process.env.CORE_PEER_LOCALMSPID, shim, version };
  }
}

exports.contracts = [Assets];
