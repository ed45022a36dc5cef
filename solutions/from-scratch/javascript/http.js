// Turns HTTP and JSON into JavaScript calls, and back. In Go this is the given http.go.

import { isUtf8 } from "node:buffer";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { createServer, request as httpRequest } from "node:http";
import { text as readText } from "node:stream/consumers";

/** @import { IncomingHttpHeaders, IncomingMessage } from "node:http" */

/**
 * What a client asks for.
 * @typedef {object} Command
 * @property {string} Op get, put, delete, list, open or txn
 * @property {string} [Key] for list: a prefix
 * @property {string} [Value] in base64, from the request to the response: JSON has no bytes
 * @property {number} [IfVersion] write only if the key is at this version; 0 means absent
 * @property {string} [After] for list: the last key that the client has seen
 * @property {number} [Limit] for list; 0 means no limit
 * @property {string} [Session] the client's name
 * @property {number} [Seq] the number of this write in its session, from 1
 * @property {Txn} [Txn]
 */

/**
 * A change to several keys.
 * @typedef {object} Txn
 * @property {Record<string, number>} If the versions that keys must have; 0 means absent
 * @property {Record<string, string>} Put the values are plain text
 * @property {string[]} Delete
 */

/**
 * A key, its value in base64, and the version of the write that put it there.
 * @typedef {Readonly<{key: string, value: string, version: number}>} Item
 */

/**
 * What the client is told. A session may keep it, so it must not be changed.
 * @typedef {object} Result
 * @property {number} Status one of the constants below
 * @property {number} [Version]
 * @property {string} [Value] for get
 * @property {Item[]} [Items] for list
 * @property {boolean} [More] for list: whether Limit left items out
 */

/** @typedef {{status: number, body?: Buffer | string, version?: number}} Response */

export const OK = 200;
export const BAD_REQUEST = 400;
export const NOT_FOUND = 404;
export const SUPERSEDED = 409; // a later write of this session has already arrived
export const NO_SESSION = 410;
export const CONFLICT = 412; // the condition does not hold
export const UNKNOWN = 500; // it may have happened, or may yet happen
export const NOT_LEADER = 503; // it did not happen: ask another node

const MAX_BODY = 1 << 20; // of a client's request, in bytes
const ROUTES = {
  get: /^GET \/kv\/(.+)$/,
  put: /^PUT \/kv\/(.+)$/,
  delete: /^DELETE \/kv\/(.+)$/,
  list: /^GET \/kv$/,
  open: /^POST \/sessions$/,
  txn: /^POST \/txn$/,
};

/**
 * Calls execute for each request. Resolves once the port is taken.
 * @param {(cmd: Command) => Promise<Result>} execute
 */
export async function serve(execute) {
  const server = createServer(async (req, res) => {
    /** @type {Response} */
    const response = await route(req, execute).catch((error) => ({
      status: BAD_REQUEST,
      body: `${error.message}\n`,
    }));
    res.statusCode = response.status;
    // Otherwise a browser adds a condition to its next GET.
    res.setHeader("Cache-Control", "no-store");
    if (response.version) {
      res.setHeader("ETag", `"${response.version}"`);
    }
    res.end(response.body);
  });
  server.keepAliveTimeout = 0; // connections stay open
  server.listen(Number(env("PORT")), "127.0.0.1");
  await once(server, "listening");
}

/**
 * Throws only if the request is at fault. Any other error ends the program.
 * @param {IncomingMessage} req
 * @param {(cmd: Command) => Promise<Result>} execute
 * @returns {Promise<Response>}
 */
async function route(req, execute) {
  const [path, ...query] = (req.url ?? "").split("?"); // new URL would drop a key called ".."
  const request = `${req.method} ${path}`;
  const handler = handlers.get(request);
  if (handler) {
    return { status: OK, body: handler(await readBody(req, Infinity)) };
  }
  const body = await readBody(req, MAX_BODY);
  for (const [op, pattern] of Object.entries(ROUTES)) {
    const match = pattern.exec(request);
    if (match) {
      const cmd = parse(op, unescapeURL(match[1] ?? ""), query.join("?"), req.headers, body);
      return respond(cmd, await execute(cmd).catch(die));
    }
  }
  return { status: NOT_FOUND };
}

/**
 * Throws if the client goes away, since half a value must not be written.
 * @param {IncomingMessage} req
 * @param {number} limit
 */
async function readBody(req, limit) {
  /** @type {Buffer[]} */
  const chunks = [];
  let length = 0;
  for await (const chunk of req) {
    length += chunk.length;
    if (length <= limit) {
      chunks.push(chunk);
    }
  }
  if (length > limit) {
    throw new Error(`want a body of at most ${limit} bytes`);
  }
  return Buffer.concat(chunks);
}

/**
 * Turns a request into a command. Throws rather than ignore or mangle a part of it.
 * A client whose condition was ignored would overwrite a key and believe that it had been careful.
 * @param {string} op
 * @param {string} key
 * @param {string} query
 * @param {IncomingHttpHeaders} headers
 * @param {Buffer} body
 */
function parse(op, key, query, headers, body) {
  /** @type {Command} */
  const cmd = { Op: op, Key: key };
  parseQuery(cmd, query);
  parseHeaders(cmd, headers);
  if (op === "put") {
    cmd.Value = body.toString("base64");
  } else if (op === "txn") {
    cmd.Txn = parseTxn(body);
  } else if (op === "open") {
    cmd.Session = randomUUID();
  } else if (body.length > 0) {
    throw new Error("want no body in a GET or DELETE");
  }
  return cmd;
}

/**
 * Reads the parameters of a list.
 * @param {Command} cmd
 * @param {string} query
 */
function parseQuery(cmd, query) {
  unescapeURL(query); // throws for text that URLSearchParams would mangle
  const fields = new URLSearchParams(query);
  if (cmd.Op !== "list") {
    // curl's /kv/seats?[1-100] only counts requests
    if ([...fields.values()].some((value) => value !== "")) {
      throw new Error(`only a list takes parameters, not ${query}`);
    }
    return;
  }
  const known = ["prefix", "after", "limit"].filter((name) => fields.has(name));
  if (known.length < fields.size) {
    throw new Error(`want prefix, after and limit, each at most once, not ${query}`);
  }
  const limit = fields.get("limit") ?? "0";
  if (!/^\d+$/.test(limit)) {
    throw new Error(`want limit=NUMBER, not ${limit}`);
  }
  cmd.Key = fields.get("prefix") ?? "";
  cmd.After = fields.get("after") ?? "";
  cmd.Limit = number(limit);
}

/**
 * Reads the condition and the session of a write.
 * @param {Command} cmd
 * @param {IncomingHttpHeaders} headers Node.js joins a repeated header with commas
 */
function parseHeaders(cmd, headers) {
  const oneKey = cmd.Op === "put" || cmd.Op === "delete";
  for (const [name, value] of Object.entries(headers)) {
    if (name === "content-range") {
      throw new Error("want a whole value, without Content-Range");
    }
    if (name === "idempotency-key") {
      const [, session = "", seq = ""] = /^([^/]*)\/(.*)$/.exec(String(value)) ?? [];
      if (number(seq) < 1 || !(oneKey || cmd.Op === "txn")) {
        throw new Error(`want Idempotency-Key: SESSION/NUMBER, and only on a write, not ${value}`);
      }
      if (!isUtf8(Buffer.from(session, "latin1"))) {
        throw new Error("a session must be UTF-8"); // Node.js reads a header as Latin-1
      }
      cmd.Session = session;
      cmd.Seq = number(seq);
    }
    if (name === "if" || name.startsWith("if-")) {
      if (cmd.Op === "txn") {
        throw new Error(`want a transaction's conditions in its body, as "if": {"KEY": VERSION}`);
      }
      if (!oneKey || cmd.IfVersion !== undefined) {
        throw new Error("want at most one condition, and only on a PUT or DELETE");
      }
      cmd.IfVersion = parseCondition(name, String(value));
    }
  }
}

/**
 * Returns the version that a header demands; 0 means absent.
 * @param {string} name
 * @param {string} value
 */
function parseCondition(name, value) {
  if (name === "if-none-match" && value === "*") {
    return 0;
  }
  const version = number(/^"?([1-9]\d*)"?$/.exec(value)?.[1] ?? "");
  if (name === "if-match" && version > 0) {
    return version;
  }
  throw new Error(`want If-Match: "VERSION" or If-None-Match: *, not ${name}: ${value}`);
}

/**
 * Checks every part now. Once it is in the log, a bad command would end every node.
 * @param {Buffer} body
 * @returns {Txn}
 */
function parseTxn(body) {
  if (!isUtf8(body)) {
    throw new Error("a transaction must be UTF-8"); // toString would put U+FFFD in its place
  }
  const json = body.toString();
  const parts = parseObject(json);
  if (Object.values(parts).includes(null)) {
    throw new Error("null is the wrong type for if, put and delete");
  }
  const partCount = Object.keys(parts).length;
  const txn = {
    If: take(parts, "if", {}),
    Put: take(parts, "put", {}),
    Delete: take(parts, "delete", []),
  };
  const unknown = Object.keys(parts); // a misspelt "if" must not drop the condition
  if (unknown.length > 0) {
    throw new Error(`want if, put and delete, not ${unknown.join(", ")}`);
  }
  if (!Object.values(txn.If).every(Number.isSafeInteger)) {
    throw new Error("a version must be a whole number");
  }
  const names = [...Object.keys(txn.If), ...Object.keys(txn.Put)];
  const keys = [...names, ...txn.Delete];
  /** @type {unknown[]} */
  const texts = [...keys, ...Object.values(txn.Put)];
  if (!texts.every((text) => typeof text === "string" && text.isWellFormed())) {
    throw new Error("keys and values must be text in UTF-8"); // "\ud800" is half a character
  }
  if (keys.includes("")) {
    throw new Error("a key must not be empty");
  }
  // JSON.parse lets a second "if" replace the first. Outside strings, each name has one colon.
  const colons = json.replace(/"(?:[^"\\]|\\.)*"/g, "").split(":").length - 1;
  if (colons > partCount + names.length) {
    throw new Error("a name must not appear twice in a JSON object");
  }
  return txn;
}

/**
 * Undoes the percent-encoding of a key or a query.
 * @param {string} text
 */
function unescapeURL(text) {
  if (/[^ -~]/.test(text)) {
    throw new Error("want percent-encoded UTF-8"); // Node.js reads raw bytes as Latin-1
  }
  try {
    return decodeURIComponent(text);
  } catch {
    throw new Error("want percent-encoded UTF-8; write % as %25");
  }
}

/**
 * @param {Command} cmd
 * @param {Result} result
 * @returns {Response}
 */
function respond(cmd, result) {
  const version = result.Version;
  if (result.Status !== OK) {
    return { status: result.Status, version };
  }
  switch (cmd.Op) {
    case "get":
      return { status: OK, body: Buffer.from(result.Value ?? "", "base64"), version };
    case "list":
      return { status: OK, body: toJSON([{ items: result.Items, more: result.More ?? false }]) };
    case "open":
      return { status: 201, body: toJSON([{ session: cmd.Session }]) };
    case "txn":
      return { status: OK, body: toJSON([{ version }]), version };
    default:
      return { status: 204, version };
  }
}

/**
 * Returns this node's number and the addresses of the others. A node on its own is number 1.
 * They come from ID=1 and PEERS=2=127.0.0.1:7072,3=127.0.0.1:7073.
 * @returns {[number, string[]]}
 */
export function cluster() {
  const peers = process.env.PEERS;
  if (!peers) {
    return [1, []];
  }
  const myID = number(env("ID"));
  if (myID < 1) {
    die(`want ID=1, 2 or 3, not ${env("ID")}`);
  }
  const addrs = peers.split(",").map((peer) => {
    const [name, addr] = peer.split("=");
    if (!addr || name === env("ID")) {
      die(`want PEERS=2=127.0.0.1:7072,3=127.0.0.1:7073 (the other nodes only), not ${peers}`);
    }
    return addr;
  });
  return [myID, addrs];
}

/** @type {Map<string, (body: Buffer) => string>} by method and path */
const handlers = new Map();

/**
 * Lets other nodes call f by name, with a message of this kind.
 * @template {object} M
 * @param {string} name
 * @param {new () => M} Kind
 * @param {(args: M) => object} f
 */
export function handle(name, Kind, f) {
  handlers.set(`POST /rpc/${name}`, (body) => {
    const args = decode(Kind, body.toString());
    return toJSON([must(() => f(args))]);
  });
}

/**
 * Calls a function on another node. Returns undefined unless a reply came within a second.
 * @template {object} M
 * @param {string} addr
 * @param {string} name
 * @param {object} args
 * @param {new () => M} Kind of the reply
 */
export async function rpc(addr, name, args, Kind) {
  try {
    // fetch would do too, but it costs several times as much processor time.
    const options = { method: "POST", signal: AbortSignal.timeout(1000) };
    const response = await new Promise((resolve, reject) => {
      httpRequest(`http://${addr}/rpc/${name}`, options, resolve)
        .on("error", reject)
        .end(toJSON([args]));
    });
    return decode(Kind, await readText(response));
  } catch {
    return undefined;
  }
}

/**
 * Reads a message. As in Go, a field that is missing or null keeps its default.
 * @template {object} M
 * @param {new () => M} Kind a class with a default for every field
 * @param {string} text
 * @returns {M}
 */
function decode(Kind, text) {
  const fields = parseObject(text);
  const message = new Kind();
  for (const [name, zero] of Object.entries(message)) {
    Object.assign(message, { [name]: take(fields, name, zero) });
  }
  return message;
}

/**
 * @param {string} text
 * @returns {Record<string, unknown>}
 */
function parseObject(text) {
  const value = JSON.parse(text);
  if (!sameType(value, {})) {
    throw new Error("want a JSON object");
  }
  return value;
}

/**
 * Removes a field and returns it. It must be of the same type as its default.
 * @template T
 * @param {Record<string, unknown>} fields
 * @param {string} name
 * @param {T} zero the default
 */
function take(fields, name, zero) {
  const value = fields[name] ?? zero;
  delete fields[name];
  if (!sameType(value, zero)) {
    throw new Error(`${name} has the wrong type`);
  }
  return /** @type {T} */ (value);
}

/**
 * Unlike typeof, this tells an object from an array and from null.
 * @param {unknown} value
 * @param {unknown} model
 */
function sameType(value, model) {
  return value !== null && Object.getPrototypeOf(value) === Object.getPrototypeOf(model);
}

/**
 * Returns one line of JSON for each value.
 * @param {unknown[]} values
 */
export function toJSON(values) {
  return values.map((value) => `${JSON.stringify(value)}\n`).join("");
}

/**
 * Returns the number that text spells in digits, or 0.
 * @param {string} text
 */
function number(text) {
  return /^\d+$/.test(text) && Number.isSafeInteger(Number(text)) ? Number(text) : 0;
}

/**
 * Returns an environment variable that the program cannot do without.
 * @param {string} name
 */
export function env(name) {
  const example = "ID=1 PORT=7070 DIR=. node main.js";
  return process.env[name] || die(`${name} is not set. Start the store like this: ${example}`);
}

/**
 * Ends the program if f throws. Somebody might catch the error, and carry on.
 * @template T
 * @param {() => T} f
 */
export function must(f) {
  try {
    return f();
  } catch (error) {
    return die(error);
  }
}

/**
 * @param {unknown} reason
 * @returns {never}
 */
function die(reason) {
  console.error(reason);
  process.exit(1);
}
