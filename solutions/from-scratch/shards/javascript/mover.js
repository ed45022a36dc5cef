// The mover. It runs on the leader of the shard map, and uses the map as any client would.

import { BAD_REQUEST, CONFLICT, NOT_FOUND, NOT_LEADER, OK, rpc, toJSON, UNKNOWN } from "./http.js";
import { fieldsOf } from "./parcel.js";
import { execute } from "./replication.js";
import { FIRST_GROUP, isShard, WRONG_GROUP } from "./shard.js";
import { NOT_DUE } from "./step.js";

/** @import { Result } from "./http.js" */
/** @import { Node } from "./node.js" */
/** @import { Step } from "./step.js" */

const ROUTES = readRoutes();

/** Returns the addresses of each group's nodes. */
function readRoutes() {
  const text = process.env.ROUTES;
  /** @type {Map<string, string[]>} */
  const routes = new Map();
  for (const route of text ? text.split(",") : []) {
    const [name, addr] = route.split("=");
    if (!name || !addr) {
      console.error(`want ROUTES=a=127.0.0.1:7071,b=127.0.0.1:7072, not ${text}`);
      process.exit(1);
    }
    routes.set(name, [...(routes.get(name) ?? []), addr]);
  }
  return routes;
}

/**
 * A shard's latest move. It is in the map before the first phase, so anybody can finish it.
 * @typedef {{Move: number, From: string, To: string, Done: boolean}} Plan
 */

class StepReply {
  Status = 0;
  Value = ""; // for freeze: the parcel
}

/**
 * Brings a shard to a group. Several may run at once: the map's compare-and-set chooses.
 * @param {Node} n
 * @param {Buffer} body
 * @returns {Promise<Result>}
 */
export async function move(n, body) {
  const { Shard, To } = fieldsOf(body.toString());
  if (!isShard(Shard) || typeof To !== "string" || !ROUTES.has(To)) {
    return { Status: BAD_REQUEST };
  }

  while (true) {
    const found = await readPlan(n, Shard);
    if (found === undefined) {
      return { Status: UNKNOWN };
    }
    const { plan, version } = found;
    if (plan.Done && plan.To === To) {
      return confirm(Shard, To);
    }
    // An open plan comes first, whoever wrote it.
    if (!plan.Done && !(await carryOut(Shard, plan))) {
      return { Status: UNKNOWN };
    }
    const next = plan.Done
      ? { Move: plan.Move + 1, From: plan.To, To, Done: false }
      : { ...plan, Done: true };
    // After a conflict, the next round reads the winner's plan.
    const { Status } = await writePlan(n, Shard, next, version);
    if (Status !== OK && Status !== CONFLICT) {
      return { Status: UNKNOWN };
    }
  }
}

/**
 * Answers 200 only if the group itself says that it serves the shard. The map may be wrong.
 * @param {string} Shard
 * @param {string} group
 * @returns {Promise<Result>}
 */
async function confirm(Shard, group) {
  const reply = await ask(group, { Do: "check", Shard });
  return { Status: reply.Status === OK ? OK : UNKNOWN };
}

/**
 * Returns a shard's plan and its version, or undefined if the map cannot tell.
 * @param {Node} n
 * @param {string} shard
 * @returns {Promise<{plan: Plan, version: number} | undefined>}
 */
async function readPlan(n, shard) {
  const { Status, Value = "", Version = 0 } = await execute(n, { Op: "get", Key: shard });
  if (Status === NOT_FOUND) {
    return { plan: { Move: 0, From: "", To: FIRST_GROUP, Done: true }, version: 0 };
  }
  if (Status !== OK) {
    return undefined;
  }
  const { Move, From, To, Done } = fieldsOf(Buffer.from(Value, "base64").toString());
  if (typeof Move !== "number" || typeof From !== "string" || typeof To !== "string") {
    return undefined; // a client has put something else there
  }
  return { plan: { Move, From, To, Done: Done === true }, version: Version };
}

/**
 * Writes only over the version that was read, so that each move's number is given out once.
 * @param {Node} n
 * @param {string} shard
 * @param {Plan} plan
 * @param {number} version
 */
function writePlan(n, shard, plan, version) {
  const value = Buffer.from(toJSON([plan])).toString("base64");
  return execute(n, { Op: "put", Key: shard, Value: value, IfVersion: version });
}

/**
 * Sends the three phases, and reports whether the move is over.
 * Each phase waits for a 200 for the one before: a drop after silence could delete the only copy.
 * @param {string} Shard
 * @param {Plan} plan
 */
async function carryOut(Shard, { Move, From, To }) {
  let reply = await ask(From, { Do: "freeze", Shard, Move });
  if (reply.Status === NOT_DUE) {
    return true; // the source is past its freeze, so the shard has arrived
  }
  if (reply.Status === OK) {
    reply = await ask(To, { Do: "install", Shard, Move, Value: reply.Value });
  }
  if (reply.Status === OK) {
    reply = await ask(From, { Do: "drop", Shard, Move });
  }
  return reply.Status === OK;
}

/**
 * Sends a phase to one node of a group after another, until the leader answers.
 * @param {string} group
 * @param {(Step & {Value?: string}) | {Do: "check", Shard: string}} args
 * @returns {Promise<StepReply>}
 */
async function ask(group, args) {
  for (const addr of ROUTES.get(group) ?? []) {
    const reply = await rpc(addr, "Step", { ...args, Group: group }, StepReply);
    if (reply !== undefined && reply.Status !== NOT_LEADER && reply.Status !== WRONG_GROUP) {
      return reply;
    }
  }
  return { Status: UNKNOWN, Value: "" };
}
