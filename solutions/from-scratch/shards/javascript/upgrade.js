// No part of the lesson: this file guards the logs that earlier answers wrote.
// They agree on every parcel that pack has made, but not on one that a person has edited.
// Nothing in a log says which of them wrote it, so only the operator can tell.
// See docs/upgrading.md.

import { fieldsOf } from "./parcel.js";
import { isParcel } from "./schema.js";
import { readFile, replaceFile } from "./wal.js";

/** @import { Entry, Log } from "./wal.js" */

/**
 * Copies a log that installs an edited parcel, before a snapshot makes our decision final.
 * @param {Log} log
 */
export function keepDisputedLog(log) {
  const disputed = log.from(log.first().Index).find(installsEditedParcel);
  if (disputed === undefined) {
    return;
  }
  const name = `wal.disputed-${disputed.Index}`;
  if (readFile(name) === undefined) {
    replaceFile(name, readFile("wal") ?? "");
  }
  console.error(
    `entry ${disputed.Index} installs an edited parcel, which an earlier program may have read` +
      ` differently. If keys are missing, that program can read them from the copy ${name}`,
  );
}

/** @param {Entry} e */
function installsEditedParcel({ Command }) {
  if (Command.Op !== "step") {
    return false;
  }
  const step = fieldsOf(Buffer.from(Command.Value ?? "", "base64").toString());
  if (step.Do !== "install" || typeof step.Value !== "string") {
    return false;
  }
  const parcel = fieldsOf(step.Value);
  return parcel.Shard === step.Shard && parcel.Move === step.Move && !isParcel(parcel);
}
