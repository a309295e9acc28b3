// A contract that uses what chaincode written for Fabric uses.
"use strict";
const { Contract } = require("fabric-contract-api");

const OBJECT = "note";

async function collect(iterator) {
  const results = [];
  for (let next = await iterator.next(); !next.done; next = await iterator.next()) results.push(next.value);
  await iterator.close();
  return results;
}

class Notes extends Contract {
  async write({ stub }, ...pairs) {
    for (let at = 0; at < pairs.length; at += 2) await stub.putState(pairs[at], Buffer.from(pairs[at + 1]));
    stub.setEvent("written", Buffer.from(pairs[0]));
  }

  async read({ stub }, key) {
    const value = await stub.getState(key);
    if (value.length === 0) throw new Error(`there is no note ${key}`);
    return value.toString();
  }

  async remove({ stub }, key) {
    await stub.deleteState(key);
  }

  async keys({ stub }, from, to) {
    return JSON.stringify((await collect(await stub.getStateByRange(from, to))).map(({ key }) => key));
  }

  async page({ stub }, from, to, size, bookmark) {
    const { iterator, metadata } = await stub.getStateByRangeWithPagination(from, to, Number(size), bookmark);
    return JSON.stringify({ keys: (await collect(iterator)).map(({ key }) => key), bookmark: metadata.bookmark });
  }

  async history({ stub }, key) {
    const changes = await collect(await stub.getHistoryForKey(key));
    return JSON.stringify(changes.map(({ value, isDelete }) => (isDelete ? null : value.toString())));
  }

  async file({ stub }, author, title) {
    await stub.putState(stub.createCompositeKey(OBJECT, [author, title]), Buffer.from("1"));
  }

  async filed({ stub }, author) {
    const found = await collect(await stub.getStateByPartialCompositeKey(OBJECT, [author]));
    return JSON.stringify(found.map(({ key }) => stub.splitCompositeKey(key).attributes[1]));
  }

  async hide({ stub }, collection) {
    await stub.putPrivateData(collection, "secret", stub.getTransient().get("secret"));
  }

  async hidden({ stub }, collection) {
    return (await stub.getPrivateData(collection, "secret")).toString();
  }

  async author({ clientIdentity, stub }) {
    const { seconds } = stub.getTxTimestamp();
    const [msp, role] = [clientIdentity.getMSPID(), clientIdentity.getAttributeValue("carecord.role")];
    return JSON.stringify({ msp, role, seconds: Number(seconds) });
  }

  async ask({ stub }, ...call) {
    const [chaincode, ...args] = call;
    const { status, payload } = await stub.invokeChaincode(chaincode, args, "");
    return JSON.stringify({ status, payload: Buffer.from(payload).toString() });
  }
}

module.exports.contracts = [Notes];
