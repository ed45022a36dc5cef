// How phases and clients' commands get into a group's log.
// These functions need the node, which imports the store, so they are not in step.js or session.js.

import { BAD_REQUEST, NO_SESSION, OK } from "./http.js";
import { SHARD_MAP, startedAs } from "./owner.js";
import { fieldsOf } from "./parcel.js";
import { execute } from "./replication.js";
import { GROUP, isShard, WRONG_GROUP, writesPlan } from "./shard.js";
import { MAX_PARCEL } from "./step.js";

/** @import { Command } from "./http.js" */
/** @import { Node } from "./node.js" */

/**
 * @param {Node} n
 * @param {Buffer} body
 */
export async function executeStep(n, body) {
  if (!GROUP) {
    return { Status: BAD_REQUEST }; // a store without a group keeps all its keys
  }
  if (body.length > 4 * MAX_PARCEL) {
    return { Status: BAD_REQUEST }; // no follower would get it in time
  }
  const { Do, Shard, Group } = fieldsOf(body.toString());
  if (typeof Group === "string" && Group !== "" && Group !== GROUP) {
    const warning = `a step for group "${Group}" has come to group "${GROUP}"`;
    console.error(`${warning}. Correct ROUTES at the shard map`);
    return { Status: WRONG_GROUP };
  }
  if (Do === "check" && isShard(Shard)) {
    const { Status } = await execute(n, { Op: "list", Key: Shard, Limit: 1 });
    return { Status }; // 200 only where the shard is served
  }
  return execute(n, { Op: "step", Value: body.toString("base64") });
}

/**
 * Executes a client's command, even if its session was opened at another group.
 * The open is an entry of its own, because an old entry that got 410 must get it in every replay.
 * @param {Node} n
 * @param {Command} cmd
 */
export async function executeInGroup(n, cmd) {
  if (startedAs() === SHARD_MAP && writesPlan(cmd)) {
    return { Status: BAD_REQUEST };
  }
  if (cmd.Session === "") {
    return { Status: NO_SESSION }; // all clients whose POST /sessions failed would share it
  }
  const result = await execute(n, cmd);
  if (!GROUP || result.Status !== NO_SESSION) {
    return result;
  }
  const opened = await execute(n, { Op: "open", Session: cmd.Session });
  return opened.Status === OK ? execute(n, cmd) : opened;
}
